// What one can do with a message. Nothing is changed here: the event that follows changes it, for oneself as for others.

import { channels } from "../../state/channel.js"
import { outbox } from "../../state/outbox.js"
import { me } from "../../state/people.js"
import { post, put, remove } from "../../state/rest.js"
import { ask } from "../../state/socket.js"
import { phrases } from "../../phrases.js"
import { copyText } from "../widgets/clipboard.js"
import { rememberEmoji } from "../emoji/emoji.js"
import { say } from "../widgets/notice.js"
import { countReaction } from "../emoji/quick-reactions.js"
import { addressOf, go } from "../shell/route.js"

export function toggleReaction(message, emoji) {
  const isMine = message.reactions.find((group) => group.emoji === emoji)?.user_ids.includes(me.id)
  if (!isMine) {
    rememberEmoji(emoji)
    countReaction(emoji)
  }
  return attempt(ask(isMine ? "unreact" : "react", { message_id: message.id, emoji }))
}

export async function editMessage(message, text) {
  const answer = await attempt(ask("edit", { message_id: message.id, text }))
  if (answer) outbox.noteOutsiders(answer.message)
  return answer
}

export const togglePin = ({ id, pinned_at }) => attempt((pinned_at ? remove : put)(`/v1/messages/${id}/pin`))
export const remind = ({ id }, at) =>
  attempt(post("/v1/reminders", { message_id: id, at: at.toISOString() }), phrases.reminderSet)
/** Of a reply: the thread that it stands in. */
export const followThread = ({ id }) => attempt(put(`/v1/threads/${id}/follow`), phrases.threadFollowed)

let threadToReplyIn = null

/** Opens the thread with the focus in its composer, also on a phone. */
export function replyInThread({ id, channel_id, seq }) {
  const open = document.querySelector(`.thread[data-id="${id}"]`)
  threadToReplyIn = open ? null : id
  open?.querySelector(".composer textarea")?.focus()
  go(`c/${channel_id}/t/${seq}`)
}

/** True once, if the thread is being opened to reply and not to read. */
export function takeReplyRequest(id) {
  const isRequested = threadToReplyIn === id
  threadToReplyIn = null
  return isRequested
}

export const copyLink = (message) => copy(new URL(addressOf(message), location.href).href, phrases.linkCopied)

export async function copy(text, success) {
  if (await copyText(text)) say(success)
  else say(phrases.mayNotCopy(text), { isRefusal: true })
}

export async function join(channelId) {
  if (!channels.has(channelId)) await attempt(post(`/v1/channels/${channelId}/join`))
  go(`c/${channelId}`)
}

/** Does something and says so when it is refused. Resolves with undefined then. */
export async function attempt(request, success) {
  try {
    const answer = await request
    if (success) say(success)
    return answer ?? null
  } catch (problem) {
    say(problem.message, { isRefusal: true })
  }
}
