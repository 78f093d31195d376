// @ts-check
// What a channel's page shows beside its messages: guests, pins, bookmarks and the latest changes. One request brings them,
// and only for a channel that is shown.

import { changed } from "./changes.js"
import { takeChanges } from "./channel-changes.js"
import { people } from "./people.js"
import { get } from "./rest.js"

/** @import { Channel } from "../../types/api.js" */
/** @typedef {{ id: string, title: string, url: string }} Bookmark */
/** @typedef {{ guestCount: number, guestIds: string[], pins: Set<string>, bookmarks: Bookmark[] }} Overview */
/** @typedef {{ overview: Overview, dueAt: number, isAsked: boolean, timer?: any }} Entry */

/** Every member who has the channel open gets the same event, so their requests are spread over this much for each member. */
const spreadPerMember = 2
const spreadMax = 20_000
/** Joins of a large channel come as summaries, which do not say who has joined. */
const summaryDelay = 300_000
const retryDelay = 30_000

/** @type {WeakMap<Channel, Entry>} */
const entries = new WeakMap()

/**
 * @param {Channel} channel
 * @returns {Entry}
 */
function entryOf(channel) {
  const overview = { guestCount: 0, guestIds: [], pins: new Set(), bookmarks: [] }
  const entry = entries.get(channel) ?? { overview, dueAt: 0, isAsked: false }
  entries.set(channel, entry)
  return entry
}

/**
 * What is known now. If that is out of date, `changed(channel)` follows.
 * @param {Channel} channel
 */
export function overviewOf(channel) {
  const entry = entryOf(channel)
  if (entry.isAsked || entry.dueAt === Infinity) return entry.overview
  clearTimeout(entry.timer)
  // If no view shows the channel by then, nothing asks.
  if (entry.dueAt > Date.now()) entry.timer = setTimeout(() => changed(channel), entry.dueAt - Date.now())
  else read(channel, entry)
  return entry.overview
}

/**
 * @param {Channel} channel
 * @param {Entry} entry
 */
async function read(channel, entry) {
  Object.assign(entry, { isAsked: true, dueAt: Infinity })
  try {
    const body = await get(`/v1/channels/${channel.id}/overview`)
    await Promise.all([people.know(body.guest_ids), takeChanges(channel, body.changes)])
    const { guest_count: guestCount, guest_ids: guestIds, bookmarks } = body
    entry.overview = { guestCount, guestIds, bookmarks, pins: new Set(body.pinned_message_ids) }
  } catch {
    // The page works without it, and an outage has its own notice.
    outdate(channel, retryDelay)
  }
  entry.isAsked = false
  changed(channel)
}

/**
 * Before the event that is being applied, in a channel that has been shown.
 * @type {(channel: Channel, message: { id: string }) => boolean}
 */
export const wasPinned = (channel, { id }) => Boolean(entries.get(channel)?.overview.pins.has(id))

/**
 * @param {Channel} channel
 * @param {number} [delay]
 */
export function outdate(channel, delay = 0) {
  const entry = entries.get(channel)
  if (entry) entry.dueAt = Math.min(entry.dueAt, Date.now() + delay)
}

/**
 * @param {Channel} channel
 * @param {{ type: string, actor_id?: string, message?: { id: string }, member?: { user_id: string } }} event
 * @param {string} userId
 */
export function followEvent(channel, { type, actor_id, message, member }, userId) {
  const entry = entries.get(channel)
  if (!entry) return
  if (message && /^message\.(pinned|unpinned|deleted)$/.test(type)) {
    entry.overview.pins[type === "message.pinned" ? "add" : "delete"](message.id)
    if (entry.isAsked) outdate(channel)
  }
  if (type === "members.changed") outdate(channel, summaryDelay * (0.5 + Math.random() / 2))
  if (!/^channel\.|^member\.(joined|left)$/.test(type)) return
  const isOwnMove = member?.user_id === actor_id && actor_id !== userId && channel.type === "public"
  const mayBeGuest = () => ["guest", undefined].includes(people.get(actor_id).role)
  if (member && isOwnMove && !mayBeGuest()) return
  const spread = Math.random() * Math.min(channel.member_count * spreadPerMember, spreadMax)
  outdate(channel, actor_id === userId ? 0 : spread)
}
