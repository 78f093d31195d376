// @ts-check
// The newest entries of the Inbox, for showing it without a request. Their messages lie with their channels
// (`excerpts.js`), so that a text goes when its message or its channel does.

import { changed } from "./changes.js"
import { channels } from "./channel.js"

/** @import { Message } from "../../types/api.js" */
/** @typedef {{ id: string, at: string, type: string, read?: boolean, channel_id?: string, message_id?: string }} Entry */
/** @typedef {Entry & { message?: Message | null }} Item */

const entriesMax = 100
const deletedMax = 500

/** A response or a notification may arrive after the deletion of its message. */
const deleted = new Set()

/** @param {Entry} entry */
const seqOf = ({ message_id }) => Number(message_id?.split(".")[1])

/** @param {Message} message */
const revisedAt = ({ deleted_at, edited_at }) => Date.parse(deleted_at ?? edited_at ?? "") || 0

export const inboxCopy = {
  /**
   * Newest first. `hasText` says that the entry came with its message.
   * @type {Array<Entry & { hasText: boolean }>}
   */
  entries: [],
  /** When the whole list was last read, or 0. */
  readAt: 0,

  /**
   * Takes a response of `GET /v1/notifications`.
   * @param {{ items: Item[], next_cursor?: string | null }} page
   * @param {{ unread?: boolean, type?: string, cursor?: string }} query
   * @param {Entry[]} [before] the entries when it was requested. The response may lack those that have come since.
   */
  take({ items, next_cursor }, { unread, type, cursor }, before) {
    if (type || cursor) return
    if (!unread) this.readAt = Date.now()
    /** @param {Entry} entry */
    const isSettled = ({ at }) => !next_cursor || at > (items.at(-1)?.at ?? "")
    const marked = this.entries.map((entry) => (isSettled(entry) ? { ...entry, read: true } : entry))
    this.add(items, unread ? marked : this.entries.filter(({ id }) => before && !before.some((old) => old.id === id)))
  },

  /**
   * @param {Item[]} items
   * @param {Array<Entry & { hasText: boolean }>} [others]
   */
  add(items, others) {
    const all = new Map((others ?? this.entries).map((entry) => [entry.id, entry]))
    for (const { message, ...entry } of items) {
      all.set(entry.id, { ...entry, hasText: message !== null && Boolean(entry.message_id) })
      const channel = message && channels.get(message.channel_id)
      if (!channel || (deleted.has(message.id) && !message.deleted_at)) continue
      const { singles } = channel.pages.excerpts
      // What is held has followed the events, and a response may be older than they are. But it may have come after an edit's event.
      const held = singles.get(message.seq)
      if (held && revisedAt(held) >= revisedAt(message)) continue
      singles.set(message.seq, channel.pages.find(message.seq) ?? message)
      changed(channel.pages)
    }
    const sorted = [...all.values()].sort((one, other) => Date.parse(other.at) - Date.parse(one.at))
    const before = this.entries
    this.entries = sorted.slice(0, entriesMax)
    const wanted = new Set(this.entries.map(({ message_id }) => message_id))
    for (const entry of [...before, ...sorted]) {
      const pages = !wanted.has(entry.message_id) && channels.get(entry.channel_id)?.pages
      if (pages && pages.excerpts.singles.delete(seqOf(entry))) changed(pages)
    }
    changed(this)
  },

  /** @param {Set<string>} ids */
  markRead(ids) {
    this.entries = this.entries.map((entry) => (ids.has(entry.id) ? { ...entry, read: true } : entry))
    changed(this)
  },

  /** @param {string} channelId */
  leave(channelId) {
    this.entries = this.entries.filter(({ channel_id }) => channel_id !== channelId)
    changed(this)
  },

  /** @param {string} id */
  isDeleted: (id) => deleted.has(id),

  /** @param {string} id */
  noteDeleted(id) {
    if (deleted.add(id).size > deletedMax) deleted.delete(deleted.values().next().value)
  },

  /**
   * What the device has for a query, as a response. Entries whose text is not here are left out.
   * @param {{ unread?: boolean, type?: string }} query
   */
  page({ unread, type }) {
    const items = this.entries.filter((entry) => !(unread && entry.read) && (!type || entry.type === type))
      .map(({ hasText, ...entry }) => ({ ...entry, message: hasText ? messageOf(entry) : null }))
    return { items: items.filter(({ message }) => message !== undefined), next_cursor: null }
  },

  /** Whether the text of an entry is missing, as after a reset of its channel. */
  get lacksTexts() {
    return this.entries.some((entry) => entry.hasText && channels.has(entry.channel_id) && !messageOf(entry))
  },
}

/** @param {Entry} entry */
function messageOf(entry) {
  const pages = channels.get(entry.channel_id)?.pages
  return pages?.excerpts.singles.get(seqOf(entry)) ?? pages?.find(seqOf(entry))
}
