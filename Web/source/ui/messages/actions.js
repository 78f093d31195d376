// What one can do with a message. Except for reactions, nothing changes until the event that follows.

import { channels } from "../../state/channel.js"
import { customEmoji } from "../../state/custom-emoji.js"
import { outbox } from "../../state/outbox.js"
import { pendingReactions } from "../../state/pending-reactions.js"
import { me } from "../../state/people.js"
import { post, put, remove } from "../../state/rest.js"
import { ask } from "../../state/socket.js"
import { standardEmoji } from "../../state/standard-emoji.js"
import { phrases } from "../../phrases.js"
import { copyText } from "../widgets/clipboard.js"
import { rememberEmoji } from "../emoji/emoji.js"
import { say } from "../widgets/notice.js"
import { countReaction } from "../emoji/quick-reactions.js"
import { addressOf, go } from "../shell/route.js"

export const isOwnReaction = (message, emoji) =>
  pendingReactions.shownOn(message).some((group) => group.emoji === emoji && group.user_ids.includes(me.id))

export function toggleReaction(message, emoji) {
  const isMine = isOwnReaction(message, emoji)
  if (!isMine) {
    rememberEmoji(emoji)
    countReaction(emoji)
  }
  pendingReactions.set(message.id, emoji, !isMine)
}

/** The server stores a standard emoji as its character. Under its name, a pending one would show as a second reaction. */
export async function reactByName(message, name) {
  await standardEmoji.load()
  const emoji = (!customEmoji.get(name) && standardEmoji.character(name)) || name
  if (!isOwnReaction(message, emoji)) toggleReaction(message, emoji)
}

export async function editMessage(message, text) {
  const answer = await attempt(ask("edit", { message_id: message.id, text }))
  if (answer) outbox.noteOutsiders(answer.message)
  return answer
}

export const togglePin = ({ id, pinned_at }) => attempt((pinned_at ? remove : put)(`/v1/messages/${id}/pin`))
export const remind = ({ id }, at) =>
  attempt(post("/v1/reminders", { message_id: id, at: at.toISOString() }), phrases.reminderSet)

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
