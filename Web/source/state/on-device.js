// @ts-check
// Which conversations have their messages on the device. The device holds at most:
// - 60 conversations: the 20 last opened, then those with mentions or direct messages, favorites, unread and active ones.
// - About 40 messages at each conversation's end, at its first unread message and at the reading position.
// - The last 100 replies of 10 threads in each conversation, and the newest 100 entries of the Inbox.
// - 1,000 pictures, of at most 2 MB each and 50 MB together, and 100 MB of files that wait to be sent.

import { channels } from "./channel.js"
import { favorites, sections } from "./sections.js"

const conversationsMax = 60
const openedMax = 20
const recentMilliseconds = 14 * 86_400_000

/** The most urgent first. */
export function conversationsOnDevice() {
  const all = [...channels.values()]
  const used = all.filter(({ pages }) => pages.usedAt).sort((one, other) => other.pages.usedAt - one.pages.usedAt)
  const opened = new Set(used.slice(0, openedMax))
  const ranked = all.map((channel) => {
    const at = Math.max(channel.pages.usedAt, Date.parse(channel.last_message_at) || 0)
    const reasons = [
      channel.calls > 0,
      opened.has(channel),
      sections.of(channel) === favorites,
      channel.unread > 0 && !channel.muted,
      !channel.pages.excerpts.isEmpty,
      !channel.muted && Date.now() - at < recentMilliseconds,
      channel.pages.usedAt > 0,
    ]
    return { channel, at, rank: reasons.indexOf(true) }
  }).filter(({ rank }) => rank >= 0).sort((one, other) => one.rank - other.rank || other.at - one.at)
  // However much is unread, the conversations that were opened last stay.
  let room = conversationsMax - opened.size
  return ranked.map(({ channel }) => channel).filter((channel) => opened.has(channel) || room-- > 0)
}
