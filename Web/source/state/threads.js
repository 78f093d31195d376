// Which of the threads that one follows have unread replies. `ready` says it; then a reply that one is told of adds its
// thread, and reading takes it away.

import { held } from "./attention.js"
import { changed } from "./changes.js"
import { get, put } from "./rest.js"
import { keepOverReload } from "./unsent-markers.js"

const rememberedMax = 500
const echoWait = 5_000

// A reply's event and its notification come from different shards: either may be heard first.
const threadOf = new Map() // reply → its thread
const notified = new Map() // message → why one was told of it
const readTo = new Map() // thread → the last reply that was seen here
const unsaid = new Set() // threads whose marker the server does not have yet
const markers = new Map() // thread → how far it is read, here or on another device
const echoes = new Set() // `{ id, seq }` of the markers that this tab has just sent
const unconfirmed = new Map() // thread → a marker that the server has not confirmed
const takeKept = keepOverReload("threads", () => [...unconfirmed])

export const threads = {
  /** Ids of their first messages. */
  unread: new Set(),

  begin(ids = []) {
    this.unread = new Set(ids)
    for (const [id, seq] of [...takeKept(), ...unconfirmed]) if (!held.has(id)) this.read(id, seq)
    changed(this)
  },

  /** An event of a channel. */
  hear({ type, message }) {
    if (!message?.thread_id) return
    if (type === "message.created") {
      remember(threadOf, message.id, message.thread_id)
      if (notified.has(message.id)) add(message.thread_id, message.id, notified.get(message.id))
    } else if (type === "message.deleted" && this.unread.has(message.thread_id)) {
      ask(message.thread_id)
    }
  },

  called({ message_id, type }) {
    if (threadOf.has(message_id)) add(threadOf.get(message_id), message_id, type)
    else if (message_id) remember(notified, message_id, type)
  },

  /** The user has seen a thread through this reply. The server is told at most twice a second. */
  read(id, seq) {
    remember(readTo, id, seq)
    remember(markers, id, seq)
    if (!unsaid.size) setTimeout(sayRead, 500)
    unsaid.add(id)
    unconfirmed.set(id, seq)
  },

  /** A view has opened the thread, which is read through `seq`. */
  opened(id, seq, unread) {
    remember(markers, id, seq)
    this.count(id, unread)
  },

  /** Handles a `thread.read` frame. A marker that moves back means "Mark as unread", on any device. */
  moved({ message_id: id, seq, unread }) {
    // The server moves a marker on past the user's own replies, so an echo may be ahead of what was sent.
    if (!echoes.delete([...echoes].find((echo) => echo.id === id && echo.seq <= seq))) {
      if (unread === 0) held.delete(id)
      else if (seq < markers.get(id)) {
        held.add(id)
        this.cancelRead(id)
      }
      remember(markers, id, seq)
    }
    this.count(id, unread)
  },

  markerOf: (id) => markers.get(id) ?? 0,

  cancelRead(id) {
    unsaid.delete(id)
    unconfirmed.delete(id)
  },

  count(id, unread) {
    if (this.unread.has(id) === unread > 0) return
    if (unread > 0) this.unread.add(id)
    else this.unread.delete(id)
    changed(this)
  },
}

function sayRead() {
  for (const id of unsaid) {
    const seq = readTo.get(id)
    const echo = { id, seq }
    const confirm = () => unconfirmed.get(id) === seq && unconfirmed.delete(id)
    echoes.add(echo)
    // If no node answers, the next connection sends it again.
    put(`/v1/threads/${id}/read`, { seq })
      .then(({ unread }) => (confirm(), threads.count(id, unread)), ({ passes }) => passes || confirm())
      .then(() => setTimeout(() => echoes.delete(echo), echoWait))
  }
  unsaid.clear()
}

/** A notification of type `thread` means that the user follows the thread. After a mention, the node is asked. */
function add(id, replyId, reason) {
  if (Number(replyId.split(".")[1]) <= readTo.get(id)) return
  if (reason === "thread") threads.count(id, 1)
  else if (!threads.unread.has(id)) ask(id)
}

async function ask(id) {
  // If no node answers, the thread keeps its state until the next `ready`.
  const state = await get(`/v1/threads/${id}`, { limit: 1 }).catch(({ passes }) => (passes ? null : { unread: 0 }))
  if (state) threads.count(id, state.unread)
}

function remember(place, key, value) {
  if (place.size >= rememberedMax) place.delete(place.keys().next().value)
  place.set(key, value)
}
