// @ts-check
// The message of a call: who is in it and the way in, or how long it lasted.
// A past call lists its people only if it ended within the 30 events after its start.

import { attention } from "../../state/attention.js"
import { outcomes, readOutcome } from "../../state/call/outcome.js"
import { activeCall, endedCalls, isCallable, joinLabel, recalls, rings } from "../../state/calls.js"
import { watch } from "../../state/changes.js"
import { channels } from "../../state/channel.js"
import { inbox } from "../../state/inbox.js"
import { me, people } from "../../state/people.js"
import { get, post, put } from "../../state/rest.js"
import { connection } from "../../state/socket.js"
import { phrases } from "../../all-phrases.js"
import { locale } from "../../phrases.js"
import { attempt } from "../messages/actions.js"
import { avatar } from "../people/avatar.js"
import { plainName } from "../people/signed.js"
import { element } from "../widgets/element.js"
import { onDemand } from "../widgets/on-demand.js"
import { afterReconnect } from "../widgets/outage.js"
import { callControl, callIcon, refill } from "./looks.js"

/** @import { Call } from "../../../types/socket.js" */

const joinCall = onDemand(() => import("./call.js"), "joinCall")
const endCall = onDemand(() => import("./controls.js"), "endCall")
const testMicrophone = onDemand(() => import("./microphone-test.js"), "testMicrophone")
const texts = phrases.calls

/**
 * @param {HTMLElement} place
 * @param {{ id: string, channel_id: string }} message
 */
export async function showCard(place, { id, channel_id }) {
  const channel = channels.get(channel_id)
  const known = () => endedCalls.get(id) ?? (channel?.call?.id === id ? channel.call : null)
  // Anybody can post such an attachment. Without a call, or without a node, the message's text stays.
  /** @type {Call | null} */
  const first = known() ?? await get(`/v1/calls/${id}`).catch((problem) => {
    if (problem.passes) afterReconnect(place.appendChild(element("span")), () => showCard(place, { id, channel_id }))
    return null
  })
  if (!first) return
  if (first.ended_at) endedCalls.set(id, first)
  const card = element("div.call-card")
  place.replaceChildren(card)
  let isAsking = false
  function draw() {
    /** @type {Call} */
    const call = known() ?? first
    // The end may have been among the events that a long absence skipped.
    const isRunning = !call.ended_at && (call.kind === "link" || !channel || channel.call?.id === id)
    const outcome = outcomes.get(id)
    const names = (isRunning ? call.seats.map(({ user_id }) => user_id) : outcome?.userIds ?? []).map(nameOf)
    card.classList.toggle("running", isRunning)
    const key = [isRunning, names, outcome, joinLabel(call), call.declined_by]
    refill(card, key, () => (isRunning ? running(call, names) : ended(call, names)))
    if (isRunning || outcome || isAsking || !channel || call.kind === "link" || connection.state !== "live") return
    isAsking = true
    // After a failure the card says less, and the next change asks again.
    readOutcome(call).then(draw, () => (isAsking = false))
  }
  watch([channel ?? {}, people, activeCall, connection], card, draw)
  readWhenSeen(card, id)
}

/** @param {string} userId */
function nameOf(userId) {
  people.know([userId])
  return plainName(people.get(userId))
}

/** @type {(kind: Call["kind"], title: string, note: unknown, drawing?: string) => HTMLElement[]} */
const summary = (kind, title, note, drawing = kind === "link" ? "camera" : "phone") => [
  element("span.call-sign", {}, callIcon(drawing)),
  element("p", {}, element("strong", {}, title), note && element("span.quiet", { dir: "auto" }, note)),
]

/**
 * @param {Call} call
 * @param {string[]} names
 */
function running(call, names) {
  if (call.kind === "link") return meeting(call)
  const label = joinLabel(call)
  return [
    summary(call.kind, phrases.callRunning, names.join(", ") || null),
    element("span.call-faces", {}, call.seats.map(({ user_id }) => avatar(user_id))),
    channels.has(call.channel_id) && call.id !== activeCall.id &&
    callControl("test", "level", texts.test.open, () => testMicrophone()),
    channels.has(call.channel_id) &&
    element("button.primary", { type: "button", onclick: () => joinCall(call) }, label),
  ]
}

/** @param {Call} call */
function meeting(call) {
  const url = URL.parse(call.url ?? "")
  // For a meeting, this only ends the ring and the missed call on all of the user's devices.
  const onclick = () => attempt(post(`/v1/calls/${call.id}/decline`))
  const link = { href: url?.href, target: "_blank", rel: "noopener noreferrer", onclick }
  return [
    summary(call.kind, texts.meeting, url?.host),
    call.started_by === me.id &&
    element("button.secondary", { type: "button", onclick: () => endCall(call) }, texts.end),
    url?.protocol === "https:" && element("a.primary", link, texts.joinMeeting),
  ]
}

/**
 * @param {Call} call
 * @param {string[]} names
 */
function ended({ id, channel_id, kind, started_by, started_at, ended_at, declined_by = [] }, names) {
  // Roost does not know how long people stayed in a meeting elsewhere.
  if (kind === "link") return summary(kind, texts.meetingEnded, null)
  const { isUnanswered, metAt } = outcomes.get(id) ?? {}
  const { isDirect, type, others = [] } = channels.get(channel_id) ?? {}
  if (isUnanswered) {
    // In a group, one refusal says nothing of the others.
    /** @type {string[]} */
    const rung = started_by === me.id ? others.filter(canAnswer) : [me.id]
    if (declined_by.length && rung.every((id) => declined_by.includes(id))) {
      return summary(kind, texts.callDeclined, null, "hangUp")
    }
    return summary(kind, !isDirect ? texts.nobodyJoined : started_by === me.id ? texts.noAnswer : texts.missed, null)
  }
  const lasted = ended_at && durationText(Date.parse(ended_at) - Date.parse(metAt ?? started_at))
  return summary(kind, texts.ended, [lasted, type !== "direct" && names.join(", ")].filter(Boolean).join(" · ") || null)
}

/** @param {string} userId */
const canAnswer = (userId) => isCallable(people.get(userId))

/** @param {number} milliseconds */
function durationText(milliseconds) {
  const [unit, length] = milliseconds < 60_000 ? ["second", 1_000] : ["minute", 60_000]
  const format = new Intl.NumberFormat(locale, { style: "unit", unit, unitDisplay: "long" })
  return format.format(Math.max(Math.round(milliseconds / length), 1))
}

/**
 * A missed call is read when the user has seen its card. The channel's marker may have passed it while it still rang.
 * @param {HTMLElement} card
 * @param {string} id
 */
function readWhenSeen(card, id) {
  let isInView = false
  let isSeen = false
  let asked = ""
  function check() {
    isSeen = isInView && attention.isReading
    read()
  }
  function read() {
    isSeen &&= !rings.has(id)
    const entry = isSeen && !recalls.size && inbox.missedCall(id)
    if (!entry || entry.id === asked) return
    asked = entry.id
    put("/v1/notifications/read", { ids: [entry.id] }).catch(() => (asked = "")) // The next change repeats it.
  }
  new IntersectionObserver((entries) => {
    isInView = Boolean(entries.at(-1)?.isIntersecting)
    check()
  }).observe(card)
  // Not when the ring ends: whoever lets it ring is not at the screen.
  watch([attention, connection], card, check)
  // The entry is unknown while the inbox is counted, and a ring while it is recalled.
  watch([inbox, recalls], card, read)
}
