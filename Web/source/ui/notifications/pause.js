// "Do not disturb" for a while.

import { watch } from "../../state/changes.js"
import { me, presence } from "../../state/people.js"
import { get, put } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { inMinutes, moment } from "../scheduling/moments.js"
import { element } from "../widgets/element.js"
import { openMenu } from "../widgets/popover.js"
import { clockTime, tomorrowAt } from "../widgets/times.js"

export const isPaused = () => presence.status.get(me.id) === "dnd"

/**
 * @param {string} status
 * @param {Date} [until]
 */
export async function choosePresence(status, until) {
  const state = await attempt(put("/v1/presence", { status, ...(until && { until: until.toISOString() }) }))
  if (state) presence.hear(state)
}

export const pauseItems = () => [
  { text: phrases.pauseMinutes(30), act: () => choosePresence("dnd", inMinutes(30)) },
  { text: phrases.pauseHours(1), act: () => choosePresence("dnd", inMinutes(60)) },
  { text: phrases.pauseHours(2), act: () => choosePresence("dnd", inMinutes(120)) },
  { text: phrases.untilTomorrowAt(clockTime(tomorrowAt(9))), act: () => choosePresence("dnd", tomorrowAt(9)) },
  { text: phrases.untilResumed, act: () => choosePresence("dnd") },
]

/** Says when the pause ends. It is empty without a pause. */
export function pauseState() {
  const state = element("span.quiet", { role: "status" })
  let shown = null
  watch(presence, state, async () => {
    const version = `${isPaused()} ${presence.ownChanges}`
    if (version === shown) return // Somebody else has come or gone.
    shown = version
    if (!isPaused()) return state.replaceChildren()
    state.textContent ||= phrases.notificationsPaused
    const answer = await get("/v1/presence", { user_ids: me.id }).catch(() => null) // Then the end is left out.
    const until = answer?.items[0]?.until
    const text = until ? phrases.pausedUntil(moment(until)) : phrases.notificationsPaused
    if (isPaused() && state.textContent !== text) state.textContent = text
  })
  return state
}

/** A button that pauses or resumes, and beside it when the pause ends. */
export function pauseControl() {
  const button = element("button.secondary", {
    type: "button",
    onclick: () => (isPaused() ? choosePresence("online") : openMenu(button, phrases.pauseNotifications, pauseItems())),
  })
  watch(presence, button, () => {
    button.textContent = isPaused() ? phrases.resumeNotifications : phrases.pauseNotifications
  })
  return element("div.controls", {}, button, pauseState())
}
