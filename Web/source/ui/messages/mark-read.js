// @ts-check
// "Mark as read" for conversations and threads, with a notice that offers to undo it.

import { channels, unavailable } from "../../state/channel.js"
import { canMarkRead, markAllRead } from "../../state/reading.js"
import { threads } from "../../state/threads.js"
import { phrases } from "../../phrases.js"
import { attempt } from "./actions.js"
import { say } from "../widgets/notice.js"

/**
 * Does nothing if none is unread. `onundo` is called when the user takes it back.
 * @param {Iterable<any>} list of channels
 * @param {{ threadList?: { id: string, read_seq: number, unread: number }[], onundo?: () => unknown }} more
 */
export function markAsRead(list, { threadList = [], onundo } = {}) {
  const unread = [...list].filter(({ unread }) => unread > 0)
  const marked = unread.filter(canMarkRead)
  const isIncomplete = unread.some(({ id }) => unavailable.has(id))
  if (!marked.length && !threadList.length) {
    if (isIncomplete) say(phrases.unavailableStayUnread, { isRefusal: true })
    return
  }
  const takeBack = markAllRead(marked, threadList)
  const text = marked.length === 1 && !threadList.length
    ? phrases.markedRead(marked[0].sign)
    : phrases.markedManyRead(marked.length + threadList.length)
  const undo = () => (onundo?.(), attempt(takeBack()))
  say(isIncomplete ? `${text} ${phrases.unavailableStayUnread}` : text, { undo })
}

/** Every channel and thread. */
export async function markAllAsRead() {
  const threadList = await attempt(threads.listUnread())
  if (threadList) markAsRead(channels.values(), { threadList })
}
