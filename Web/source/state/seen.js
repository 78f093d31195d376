// @ts-check
// How far the others in a direct conversation have read. The server tells that only between people who both turned it on.

import { changed } from "./changes.js"
import { preferences } from "./preferences.js"
import { get, put } from "./rest.js"

/** @typedef {{ id: string, isDirect: boolean, others: string[], read_seq: number }} Conversation */
/** @typedef {{ user_id: string, read_seq: number }} Marker */

/** @type {WeakMap<Conversation, Map<string, number>>} */
const markers = new WeakMap()
/** @type {WeakMap<Conversation, number>} */
const announced = new WeakMap()

/** @param {Conversation} channel */
export const showsSeen = ({ isDirect, others }) => preferences.seen && isDirect && others.length > 0

/**
 * The ids of those who have read a message.
 * @param {Conversation} channel
 * @param {number} seq
 */
export const seenBy = (channel, seq) =>
  showsSeen(channel) ? [...markers.get(channel) ?? []].filter(([, read]) => read >= seq).map(([id]) => id) : []

/**
 * @param {Conversation} channel
 * @param {Marker} marker
 */
export function hearSeen(channel, { user_id, read_seq }) {
  const known = markers.get(channel) ?? new Map()
  markers.set(channel, known.set(user_id, Math.max(read_seq, known.get(user_id) ?? 0)))
}

/**
 * Replaces what is known, since someone may have turned it off. After a failure nothing is shown.
 * @param {Conversation} channel
 */
export async function readSeen(channel) {
  markers.delete(channel)
  if (!showsSeen(channel)) return
  const { items } = await get(`/v1/channels/${channel.id}/seen`).catch(() => ({ items: [] }))
  for (const marker of items) hearSeen(channel, marker)
  changed(channel)
}

/**
 * Call it when the server has stored the user's own marker.
 * @param {Conversation} channel
 */
export function announceSeen(channel) {
  if (!showsSeen(channel) || announced.get(channel) === channel.read_seq) return
  announced.set(channel, channel.read_seq)
  // The next marker repeats it, and the others also ask when they open the conversation.
  put(`/v1/channels/${channel.id}/seen`).catch(() => announced.delete(channel))
}
