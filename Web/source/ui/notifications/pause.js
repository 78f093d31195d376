// "Do not disturb" for a while.

import { watch } from "../../state/changes.js"
import { me, presence } from "../../state/people.js"
import { get, put } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { element } from "../widgets/element.js"
import { openMenu } from "../widgets/popover.js"
import { clockTime, dayName, isSameDay, tomorrowAt } from "../widgets/times.js"

const isPaused = () => presence.status.get(me.id) === "dnd"
const inMinutes = (minutes) => new Date(Date.now() + minutes * 60_000)

async function choose(status, until) {
  const state = await attempt(put("/v1/presence", { status, ...(until && { until: until.toISOString() }) }))
  if (state) presence.hear(state)
}

export function openPauseMenu(button) {
  openMenu(button, phrases.pauseNotifications, [
    { text: phrases.pauseMinutes(30), act: () => choose("dnd", inMinutes(30)) },
    { text: phrases.pauseHours(1), act: () => choose("dnd", inMinutes(60)) },
    { text: phrases.pauseHours(2), act: () => choose("dnd", inMinutes(120)) },
    { text: phrases.untilTomorrowAt(clockTime(tomorrowAt(9))), act: () => choose("dnd", tomorrowAt(9)) },
    { text: phrases.untilResumed, act: () => choose("dnd") },
  ])
}

/** A button that pauses or resumes, and beside it when the pause ends. */
export function pauseControl() {
  const state = element("span.quiet", { role: "status" })
  const button = element("button.secondary", {
    type: "button",
    onclick: () => (isPaused() ? choose("online") : openPauseMenu(button)),
  })
  const made = element("div.controls", {}, button, state)
  watch(presence, made, async () => {
    button.textContent = isPaused() ? phrases.resumeNotifications : phrases.pauseNotifications
    if (!isPaused()) return state.replaceChildren()
    const answer = await get("/v1/presence", { user_ids: me.id }).catch(() => null) // Then the end is left out.
    const until = answer?.items[0]?.until
    const text = until ? phrases.pausedUntil(endOf(until)) : phrases.notificationsPaused
    if (isPaused() && state.textContent !== text) state.textContent = text
  })
  return made
}

const endOf = (time) => (isSameDay(time, Date.now()) ? clockTime(time) : `${dayName(time)}, ${clockTime(time)}`)
