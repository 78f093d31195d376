// @ts-check
// "Mark as read" for conversations and threads, with a notice that offers to undo it.
// It sends the markers slowly enough for the rate limits, so closing the tab early leaves the rest unread.

import { channels, unavailable } from "../../state/channel.js"
import { canMarkRead, markAllRead, unreadThreads } from "../../state/reading.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "./actions.js"
import { say } from "../widgets/notice.js"

/**
 * A change that the server cannot take back, so it is sent only when its notice has gone.
 * @typedef {{ text: string, send: () => unknown, cancel: () => unknown }} Delayed
 */

/** @typedef {{ text: string, at: number, undo: () => unknown, delayed?: Delayed }} Step */

const stepLasts = 5 * 60_000

/**
 * What can be undone, the newest last.
 * @type {Step[]}
 */
let steps = []
/** @type {(() => void) | null} */
let endDelay = null

// A page that is hidden may never run again.
addEventListener("pagehide", () => endDelay?.())
document.addEventListener("visibilitychange", () => document.hidden && endDelay?.())

/**
 * Does nothing if none is unread. `onundo` is called when the user takes it back.
 * @param {Iterable<any>} list of channels
 * @param {{
 *   threadList?: { id: string, read_seq: number, unread: number | null }[], onundo?: () => unknown, delayed?: Delayed,
 * }} more
 */
export function markAsRead(list, { threadList = [], onundo, delayed } = {}) {
  const unread = [...list].filter(({ unread }) => unread > 0)
  const marked = unread.filter(canMarkRead)
  const isIncomplete = unread.some(({ id }) => unavailable.has(id))
  if (!marked.length && !threadList.length && !delayed) {
    if (isIncomplete) say(phrases.unavailableStayUnread, { isRefusal: true })
    return
  }
  const takeBack = markAllRead(marked, threadList)
  const text = delayed?.text ??
    (marked.length === 1 && !threadList.length
      ? phrases.markedRead(marked[0].sign)
      : phrases.markedManyRead(marked.length + threadList.length))
  steps.push({
    text: isIncomplete ? `${text} ${phrases.unavailableStayUnread}` : text,
    at: Date.now(),
    undo: () => (onundo?.(), delayed?.cancel(), attempt(takeBack())),
    delayed,
  })
  offerLastStep()
}

/** After an undo, the notice of the step before returns, so that the user sees what another undo takes back. */
function offerLastStep() {
  steps = steps.filter(({ at }) => Date.now() - at < stepLasts)
  const step = steps.at(-1)
  if (!step) return
  const { text, delayed } = step
  const forget = () => (steps = steps.filter((each) => each !== step))
  const end = say(text, {
    undo: () => (forget(), step.undo(), offerLastStep()),
    onexpire: delayed && (() => (forget(), delayed.send())),
  })
  endDelay = delayed ? end : null
}

/** Every channel and thread. */
export async function markAllAsRead() {
  const threadList = await attempt(unreadThreads())
  if (threadList) markAsRead(channels.values(), { threadList })
}
