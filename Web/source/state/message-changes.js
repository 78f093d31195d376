// @ts-check
// What the outbox does to a message, and how the message looks until the log has that. Saving, following and marking as unread
// are defined beside their state.
// The API has no conditional edit, so an edit that is delayed in the network can still replace a newer one.

import { phrases } from "../phrases.js"
import { Problem } from "./http.js"
import { outbox } from "./outbox.js"
import { me } from "./people.js"
import { findPosted, postLetter } from "./posting.js"
import { get, keyedPost, post, put, remove } from "./rest.js"
import { ask } from "./socket.js"

/** @import { Message, Reaction } from "../../types/api.js" */
/** @import { Entry } from "./outbox-store.js" */
/**
 * @typedef {{ send: (entry: Entry, isDelayed: boolean) => Promise<unknown>, subject?: (entry: Entry) => string,
 *   isShownBy?: (entry: Entry, event: any) => boolean, lasts?: number, done?: (entry: Entry) => unknown,
 *   undo?: (entry: Entry) => object }} Kind
 */

const eventWait = 30_000
const reactionWait = 3_000 // A repeated reaction has no event, and must not be counted for long.

/** @param {Entry} entry */
const subject = ({ message_id }) => message_id
/** @param {Promise<unknown>} request */
const withoutResult = (request) => request.then(() => {})
/** @param {Promise<unknown>} request */
const unlessGone = (request) =>
  withoutResult(request).catch((problem) => problem.code === "not_found" || Promise.reject(problem))

/**
 * A message names only the first twenty people of an emoji. These are known to include the user too: "ID emoji".
 * @type {Set<string>}
 */
const unnamed = new Set()

/** @type {Record<string, Kind>} */
const kinds = {
  // `over` has the texts that it may replace: the one that the user saw, and their own edits since.
  edit: {
    subject,
    lasts: eventWait,
    async send({ message_id, text, over, insistedAt }, isDelayed) {
      if (isDelayed && !insistedAt) {
        const current = await get(`/v1/messages/${message_id}`)
        if (current.text === text) return
        if (!current.deleted_at && !over.includes(current.text)) {
          throw new Problem({ code: "edited_elsewhere", reason: null, detail: phrases.editedElsewhere })
        }
      }
      outbox.noteOutsiders((await ask("edit", { message_id, text })).message)
    },
    isShownBy: ({ message_id, text, isDone }, { type, message }) =>
      type === "message.edited" && message.id === message_id && (isDone || message.text === text),
    undo: ({ text, over }) => ({ text: over[0], over: [...over, text] }),
  },
  delete: {
    subject,
    lasts: eventWait,
    send: ({ message_id, isModerating }) =>
      unlessGone(isModerating ? remove(`/v1/admin/messages/${message_id}`) : ask("delete", { message_id })),
    isShownBy: ({ message_id }, { type, message }) => type === "message.deleted" && message.id === message_id,
  },
  pin: {
    subject,
    lasts: eventWait,
    send: ({ message_id, isOn }) => withoutResult((isOn ? put : remove)(`/v1/messages/${message_id}/pin`)),
    isShownBy: ({ message_id, isOn, isDone }, { type, message }) =>
      /pinned$/.test(type) && message.id === message_id && (isDone || isOn === (type === "message.pinned")),
    undo: ({ isOn }) => ({ isOn: !isOn }),
  },
  react: {
    subject: ({ message_id, emoji }) => `${message_id} ${emoji}`,
    lasts: reactionWait,
    send: ({ message_id, emoji, isOn }) => withoutResult(ask(isOn ? "react" : "unreact", { message_id, emoji })),
    isShownBy: ({ message_id, emoji, isOn }, { type, reaction }) =>
      type === (isOn ? "reaction.added" : "reaction.removed") && reaction.user_id === me.id &&
      reaction.message_id === message_id && reaction.emoji === emoji,
    done: (entry) =>
      entry.isOn && setTimeout(() => entry.isShown || unnamed.add(`${entry.message_id} ${entry.emoji}`), reactionWait),
    undo: ({ emoji, isOn }) => ({ emoji, isOn: !isOn }),
  },
  remind: {
    // A time that passed while it waited is moved to the next minute, in the same way at each attempt.
    send({ message_id, text, time, triedAt, client_id, insistedAt = "" }) {
      const sentAt = insistedAt || triedAt
      const at = new Date(time > sentAt ? time : sentAt + 60_000)
      return withoutResult(
        keyedPost("/v1/reminders", { message_id, text, at }, client_id + insistedAt),
      )
    },
  },
  report: { send: ({ message_id, text }) => withoutResult(post(`/v1/messages/${message_id}/flag`, { reason: text })) },
  deleteFiles: {
    async send({ file_ids }) {
      for (const id of file_ids) await unlessGone(remove(`/v1/files/${id}`))
    },
  },
  // To a person with whom there is no conversation yet. Any other forward is a letter.
  forward: {
    async send(entry, isDelayed) {
      const letter = { ...entry, channel_id: (await post("/v1/dms", { user_ids: [entry.user_id] })).id }
      if (!(isDelayed && await findPosted(letter))) await postLetter(letter)
    },
  },
}
for (const [name, kind] of Object.entries(kinds)) outbox.define(name, kind)

/** @type {(message: Message, text: string) => void} */
export function editMessage({ id, text: seen }, text) {
  /** @type {Entry | undefined} */
  const earlier = outbox.latest("edit", id)
  outbox.add({
    kind: "edit",
    message_id: id,
    text,
    over: earlier && !earlier.isDone ? [...earlier.over, earlier.text] : [seen],
  })
}

/** @type {(reaction: { message_id: string, emoji: string, user_id: string }) => unknown} */
export const forgetUnnamed = ({ message_id, emoji, user_id }) =>
  user_id === me.id && unnamed.delete(`${message_id} ${emoji}`)

/**
 * The message after the user's waiting deletion, edit or pin. `isUnparsed` marks a text that no node has seen.
 * @type {(message: Message) => Message & { isUnparsed?: boolean }}
 */
export function expected(message) {
  const [deletion, edit, pin] = ["delete", "edit", "pin"].map((kind) => outbox.latest(kind, message.id))
  if (message.deleted_at || !(deletion || edit || pin)) return message
  /** @param {Entry} entry */
  const timeOf = ({ at }) => new Date(at).toISOString()
  if (deletion) return { ...message, deleted_at: timeOf(deletion), files: [] }
  const parsed = message.parsed && { ...message.parsed, entities: [] }
  return {
    ...message,
    ...(pin && { pinned_at: pin.isOn ? timeOf(pin) : null }),
    ...(edit && edit.text !== message.text && { text: edit.text, parsed, isUnparsed: true, edited_at: timeOf(edit) }),
  }
}

/** @param {Reaction} group */
const isOwn = ({ user_ids }) => user_ids.includes(me.id)

/** @type {(message: Message) => Array<Reaction & { isWaiting?: boolean }>} */
export function expectedReactions({ id, reactions }) {
  const known = reactions.map((group) =>
    unnamed.has(`${id} ${group.emoji}`) && group.count > group.user_ids.length && !isOwn(group)
      ? { ...group, user_ids: [...group.user_ids, me.id] }
      : group
  )
  return outbox.on(id).filter(({ kind, refusal }) => kind === "react" && !refusal).reduce(withChoice, known)
}

/** @type {(groups: Reaction[], choice: Entry) => Reaction[]} */
function withChoice(groups, { emoji, isOn, isDone }) {
  const group = groups.find((each) => each.emoji === emoji) ?? { emoji, count: 0, user_ids: [] }
  if (isOwn(group) === isOn) return groups
  const others = group.user_ids.filter((id) => id !== me.id)
  const user_ids = isOn ? [...others, me.id] : others
  const next = { emoji, count: group.count + (isOn ? 1 : -1), user_ids, isWaiting: !isDone }
  const all = groups.includes(group) ? groups.map((each) => (each === group ? next : each)) : [...groups, next]
  return all.filter(({ count }) => count > 0)
}
