// Which followed threads have unread replies. `ready` and `thread.read` say it. Each later reply has a notice, which is
// `notification.created`, `notification.withheld` or `notification.muted`, and adds its thread.

import { held } from "./attention.js"
import { changed } from "./changes.js"
import { channels, unavailable } from "./channel.js"
import { outbox } from "./outbox.js"
import { Backoff, Paced, PacedSet, shortSpreadOf } from "./paced.js"
import { me } from "./people.js"
import { get, put, remove } from "./rest.js"
import { connection } from "./socket.js"
import { keepOverReload } from "./unsent-markers.js"

const rememberedMax = 500
const toldMax = 100
const echoWait = 5_000
const unreadPagesMax = 20
const pause = 500
const requestsPerPause = 10 // Below a node's rate limit, also when all threads are marked at once.

// A reply's event and its notification come from different shards: either may be heard first.
const threadOf = new Map() // reply → its thread
const notified = new Map() // message → why one was told of it
const readTo = new Map() // thread → the last reply that was seen here
const unsaid = new Set() // threads whose marker the server does not have yet
const markers = new Map() // thread → how far it is read, here or on another device
const echoes = new Set() // `{ id, seq }` of the markers that this tab has just sent
const unconfirmed = new Map() // thread → a marker that the server has not confirmed
const newCounts = new Map() // unread thread → its number of unread replies, where that is known
const following = new Map() // thread → whether the user follows it, where that is known; null before its first reply
const told = new Map() // thread → the seqs of its newest replies whose notices have come, without deleted ones
const countedTo = new Map() // thread → the position of its last `thread.read`
const naming = new Map() // reply → true, if it names the user and so may begin a follow
const outside = new Map() // thread → "unfollowed", which only the user ends, or "unnamed" if replies have begun no follow
const involvedAt = new Map() // thread → the seq of the last event that may have begun a follow
const deletedAt = new Map() // thread → the seq of the last event that deleted a reply
const corrections = new Map() // thread or channel → its last marker frame, deletion or leave, which outdates a response
const leftChannels = new Map() // channel → true, if the user has left it during this connection
const asking = new Set()
let timer = null
const takeKept = keepOverReload("threads", () => [...unconfirmed])

const revisions = new Map() // thread → the seq of the last event that changed one of its messages

/** Changes when a reply is posted, or a message of a thread is edited or deleted. */
export const threadActivity = { of: (id) => revisions.get(id) ?? 0 }

export const threads = {
  /** Ids of their first messages. */
  unread: new Set(),
  /** Settles when the markers that were sent have their responses. */
  sending: null,
  /** How many times a node has confirmed Follow or Unfollow. */
  followChanges: 0,

  begin(ids = []) {
    this.unread = new Set(ids)
    newCounts.clear()
    for (const place of [told, countedTo, outside, deletedAt, leftChannels]) place.clear()
    for (const [id, seq] of [...takeKept(), ...unconfirmed]) if (!held.has(id)) this.read(id, seq)
    changed(this)
  },

  /** Takes every frame of the socket. */
  hear({ type, seq, message }) {
    if (!seq || !message) return
    const id = message.thread_id
    const root = id ?? message.id
    if (id || message.reply_count) {
      remember(revisions, root, seq)
      changed(threadActivity)
    }
    if (message.user_id === me.id || mayNameMe(message)) {
      remember(involvedAt, root, seq)
      if (outside.get(root) === "unnamed") outside.delete(root)
    }
    if (!id) return
    if (type === "message.created") {
      remember(threadOf, message.id, id)
      if (mayNameMe(message)) remember(naming, message.id, true)
      if (notified.has(message.id)) add(id, message.id, notified.get(message.id))
      // A first reply follows the thread, unless the user has left it before.
      if (message.user_id === me.id && following.has(id) && !following.get(id)) ask(id)
    } else if (type === "message.edited") {
      // Whom an edit names follows the thread from that reply on, even without a new notification.
      const isNamed = message.user_id !== me.id && message.parsed?.mentions.includes(me.id)
      if (isNamed && !this.follows(id) && outside.get(id) !== "unfollowed") askWithOthers(id)
    } else if (type === "message.deleted") {
      threadOf.delete(message.id)
      told.get(id)?.delete(message.seq)
      remember(deletedAt, id, seq)
      remember(corrections, id, {})
      if (this.unread.has(id)) askWithOthers(id)
    }
  },

  /** The user is no longer in this channel. */
  leave(channelId) {
    const isIn = (id) => id.startsWith(`${channelId}.`)
    remember(corrections, channelId, {})
    remember(leftChannels, channelId, true)
    for (const id of [...this.unread].filter(isIn)) this.count(id, 0)
    for (const id of [...outside.keys()].filter(isIn)) outside.delete(id)
    for (const id of [...following.keys()].filter(isIn)) this.noteFollowing(id, false)
  },

  /** Takes a notice of a message, which may be a reply. `reason` is the type that its notification has or would have. */
  called(messageId, reason) {
    if (!["thread", "mention", "direct"].includes(reason)) return
    if (threadOf.has(messageId)) add(threadOf.get(messageId), messageId, reason)
    else if (messageId) remember(notified, messageId, reason)
  },

  /** The user has seen a thread through this reply. The server is told at most twice a second. */
  read(id, seq) {
    remember(readTo, id, seq)
    remember(markers, id, seq)
    timer ??= setTimeout(sayRead, pause)
    unsaid.add(id)
    unconfirmed.set(id, seq)
  },

  /** A view has opened the thread, which is read through `seq`. */
  opened(id, seq, unread) {
    remember(markers, id, seq)
    this.count(id, unread)
  },

  /** Takes what the store or fetching ahead knows of a thread. */
  recall(id, seq, isFollowing) {
    if (!unconfirmed.has(id)) remember(markers, id, seq)
    remember(following, id, Boolean(isFollowing))
    changed(this)
  },

  /** Handles a `thread.read` frame. A marker that moves back means "Mark as unread", on any device. */
  moved({ message_id: id, seq, unread, following: isFollowing, counted_to }) {
    // The server moves a marker on past the user's own replies, so an echo may be ahead of what was sent.
    if (!echoes.delete([...echoes].find((echo) => echo.id === id && echo.seq <= seq))) {
      if (unread === 0) held.delete(id)
      else if (seq < markers.get(id)) {
        held.add(id)
        this.cancelRead(id)
      }
      remember(markers, id, seq)
    }
    remember(corrections, id, {})
    if (counted_to === undefined) return countAfter(id, seq, unread)
    remember(countedTo, id, counted_to)
    this.noteFollowing(id, isFollowing)
    if (!isFollowing) remember(outside, id, "unfollowed")
    const later = [...told.get(id) ?? []].filter((reply) => reply > counted_to).length
    if (isBeforeReady(id, counted_to + 1)) return askWithOthers(id)
    this.count(id, isFollowing ? unread + later : 0)
    if (unread > 0 && deletedAt.get(id) > counted_to) askWithOthers(id)
  },

  /** Takes the count in the response to a change. A `thread.read` with a position says the same, or something newer. */
  confirmed(id, unread) {
    if (!countedTo.has(id) || connection.state !== "live") this.count(id, unread)
  },

  markerOf: (id) => markers.get(id) ?? 0,

  /** Drops the marker that waits to be sent, and returns whether there was one. `seq` is where it goes back to. */
  cancelRead(id, seq) {
    if (seq !== undefined) { for (const place of [readTo, markers]) remember(place, id, seq) }
    unconfirmed.delete(id)
    return unsaid.delete(id)
  },

  /** Null means that there are unread replies, but not how many. */
  count(id, unread) {
    if (leftChannels.has(channelOf(id)) && hasLeft(channelOf(id))) unread = 0
    const isUnread = unread !== 0
    if (this.unread.has(id) === isUnread && newCounts.get(id) === (unread || undefined)) return
    if (isUnread) this.unread.add(id)
    else this.unread.delete(id)
    if (unread) newCounts.set(id, unread)
    else newCounts.delete(id)
    changed(this)
  },

  /** Asks a node, because the count that is shown may be outdated. */
  recount: (id) => askWithOthers(id),

  /** The number of unread replies. `ready` does not have it, so it is 1 until a node has responded. */
  newReplies(id) {
    if (!this.unread.has(id)) return 0
    if (!newCounts.has(id) && !asking.has(id)) {
      newCounts.set(id, 1)
      asking.add(id)
      ask(id).finally(() => asking.delete(id))
    }
    return newCounts.get(id) ?? 1
  },

  /** Takes a row of the list of followed threads. A marker that is on its way brings a newer count. */
  listed(id, unread) {
    if (!unconfirmed.has(id)) this.count(id, unread)
    this.noteFollowing(id, true)
  },

  /** `{ id, read_seq, unread }` of each unread thread. */
  async listUnread() {
    const found = []
    let cursor = null
    for (let pages = 0; this.unread.size > 0 && pages < unreadPagesMax && (cursor || pages === 0); pages += 1) {
      const page = await get("/v1/threads", { unread: true, limit: 100, ...(cursor && { cursor }) })
      found.push(...page.items.map(({ root, read_seq, unread }) => ({ id: root.id, read_seq, unread })))
      cursor = page.next_cursor
    }
    return found
  },

  /** Adds the unread threads whose replies this tab has not heard. */
  async relist() {
    const { items } = await get("/v1/threads", { unread: true, limit: 100 })
    for (const { root, unread } of items) this.listed(root.id, unread)
  },

  /** As `listUnread`, without a request. Where the marker is not known, it stands before the first reply. */
  knownUnread() {
    return [...this.unread].map((id) => ({
      id,
      read_seq: Math.max(this.markerOf(id), Number(id.split(".")[1])),
      unread: newCounts.get(id) ?? null,
    }))
  },

  isUnconfirmed: (id) => unconfirmed.has(id),

  /** Takes a thread's `following` from a response. Null means that it has no replies, so no notice of it can be late. */
  noteFollowing(id, isFollowing) {
    if (isFollowing) outside.delete(id)
    if (following.get(id) === isFollowing) return
    remember(following, id, isFollowing)
    changed(this)
  },

  /** What is known without a request. */
  follows(id) {
    const waiting = outbox.latest("follow", id)
    return waiting && !waiting.isDone ? waiting.isOn : this.unread.has(id) || (following.get(id) ?? false)
  },

  /** Asks a node, because no frame tells of a follow that a reply or a mention has begun. */
  async isFollowing(id) {
    if (!this.unread.has(id)) await ask(id)
    return this.follows(id)
  },

  setFollowing: (message_id, isOn) => outbox.perform({ kind: "follow", message_id, isOn }),
}

outbox.define("follow", {
  subject: ({ message_id }) => message_id,
  send: async ({ message_id, isOn }) => void await (isOn ? put : remove)(`/v1/threads/${message_id}/follow`),
  done({ message_id, isOn }) {
    if (!isOn) threads.confirmed(message_id, 0)
    threads.noteFollowing(message_id, isOn)
    threads.followChanges += 1
    changed(threads)
  },
  late: () => changed(threads),
  dropped: () => changed(threads),
  undo: ({ isOn }) => ({ isOn: !isOn }),
})

const channelOf = (id) => id.split(".")[0]
const hasLeft = (channelId) => !channels.has(channelId) && !unavailable.has(channelId)

/** Whether `ready`, or the start of the user's membership, may already include this event of the thread's channel. */
const isBeforeReady = (id, seq) => seq <= channels.get(channelOf(id))?.countedTo

/** The tab may not know a group's members. */
const mayNameMe = ({ parsed }) =>
  parsed?.mentions.includes(me.id) || parsed?.here_user_ids.includes(me.id) ||
  parsed?.entities.some(({ type }) => type === "group")

const lastTold = (id) => Math.max(0, ...told.get(id) ?? [])

const backoff = new Backoff()
const resends = new Paced(() => {
  for (const [id, seq] of unconfirmed) threads.read(id, seq)
  return Promise.resolve()
}, () => false)

function sayRead() {
  for (const id of unsaid) if (hasLeft(channelOf(id))) threads.cancelRead(id)
  const requests = [...unsaid].slice(0, requestsPerPause).map((id) => {
    unsaid.delete(id)
    const seq = unconfirmed.get(id) ?? readTo.get(id)
    const echo = { id, seq }
    const confirm = () => unconfirmed.get(id) === seq && unconfirmed.delete(id)
    const isCurrent = watchCorrections(id)
    echoes.add(echo)
    const retry = () => connection.state === "live" && resends.request(backoff.nextPause())
    // Without a connection, the next one sends it again.
    return put(`/v1/threads/${id}/read`, { seq })
      .then(
        ({ unread, read_seq = 0 }) => {
          backoff.reset()
          confirm()
          if (isCurrent()) countAfter(id, Math.max(seq, read_seq), unread)
        },
        ({ passes }) => (passes ? retry() : confirm()),
      )
      .then(() => setTimeout(() => echoes.delete(echo), echoWait))
  })
  threads.sending = Promise.all([threads.sending, ...requests]).then(() => {})
  timer = unsaid.size ? setTimeout(sayRead, pause) : null
}

/** Takes a node's count of the replies after `seq`. A reply may have overtaken that count. */
function countAfter(id, seq, unread) {
  threads.count(id, unread === 0 && threads.unread.has(id) && lastTold(id) > seq ? 1 : unread)
}

/** Returns a function that tells whether the response to a request that starts now is still current. */
function watchCorrections(id) {
  const places = [id, channelOf(id)]
  const last = places.map((place) => corrections.get(place))
  return () => places.every((place, index) => corrections.get(place) === last[index])
}

/** A notification of type `thread` means that the user follows the thread. After a mention, the node is asked. */
function add(id, replyId, reason) {
  const seq = Number(replyId.split(".")[1])
  const replies = told.get(id) ?? new Set()
  if (replies.has(seq) || seq <= countedTo.get(id)) return
  if (replies.add(seq).size > toldMax) replies.delete(Math.min(...replies))
  remember(told, id, replies)
  if (seq <= markers.get(id)) return
  if (reason !== "thread" && (outside.get(id) === "unfollowed" || (outside.has(id) && !naming.has(replyId)))) return
  // The notice is late, and the user may have read or unfollowed the thread since.
  if (isBeforeReady(id, seq) || !channels.has(channelOf(id)) || following.get(id) === false) return askWithOthers(id)
  if (reason === "thread") threads.noteFollowing(id, true)
  if (threads.unread.has(id)) threads.count(id, newCounts.has(id) ? newCounts.get(id) + 1 : null)
  else if (reason === "thread") threads.count(id, 1)
  else askWithOthers(id)
}

const doubted = new PacedSet(readState, () => connection.state === "live")

/** For an event that all followers, or all members of the channel, may have got. */
const askWithOthers = (id) => doubted.add(id, shortSpreadOf(channels.get(channelOf(id))))

/** If no node answers, the thread keeps its state until the next `ready`. */
const ask = (id) => readState(id).catch(() => {})

async function readState(id) {
  const isCurrent = watchCorrections(id)
  const counted = lastTold(id)
  const involved = involvedAt.get(id)
  const state = await get(`/v1/threads/${id}`, { limit: 1 })
    .catch((problem) => (problem.passes ? Promise.reject(problem) : { unread: 0 }))
  if (!isCurrent()) return askWithOthers(id)
  if (!unconfirmed.has(id)) countAfter(id, counted, state.unread) // Otherwise the marker's response is newer.
  threads.noteFollowing(id, Boolean(state.following))
  if (involved !== involvedAt.get(id)) return // The user may have become a follower during the request.
  // A reply from before the user left the channel says nothing about the next one.
  const wasMember = counted > 0 && channels.has(channelOf(id)) && !isBeforeReady(id, counted)
  if (state.following === false && wasMember && !outside.has(id)) remember(outside, id, "unnamed")
}

function remember(place, key, value) {
  place.delete(key)
  if (place.size >= rememberedMax) place.delete(place.keys().next().value)
  place.set(key, value)
}
