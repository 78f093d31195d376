// Keeps channels, counts, their last pages and the people in them for the next visit, which then begins without a request.
// The record of a channel has its cursor and its pages of the same moment: the events since then follow from the socket.

import { listen, watch } from "./changes.js"
import { Channel, channels } from "./channel.js"
import { customEmoji } from "./custom-emoji.js"
import { drafts } from "./drafts.js"
import { inbox } from "./inbox.js"
import { nodes, recallNodes } from "./nodes.js"
import { outbox } from "./outbox.js"
import { Pages } from "./pages.js"
import { me, people } from "./people.js"
import { sections } from "./sections.js"
import { owner, signOut } from "./session.js"
import { connection } from "./socket.js"
import { clear, deleteStore, openStore, write } from "./store.js"

const place = "roost.person"
const pause = 1_000
const atOnce = 50
const withPagesMax = 20 // The events since the last visit are sent for these channels only.

const due = new Map() // key → what makes its record
const kept = new Set()
let isKeeping = false

/** Whether this device has been here with the one who is signed in. */
export const isAtHome = () => localStorage.getItem(place) === owner()

/** Takes what was kept for who is signed in. Resolves with whether that is enough to show the page. */
export async function recall() {
  const last = localStorage.getItem(place)
  if (last && last !== owner()) await erase(last)
  localStorage.setItem(place, owner())
  const { drafts: texts, log } = await openStore(owner())
  drafts.recall(texts)
  outbox.recall(owner())
  sections.recall(owner())
  const isKnown = log.has("me")
  if (isKnown) take(log)
  if (!isKeeping) keep()
  if (isKnown) due.clear() // It is as it was kept.
  return isKnown
}

function take(log) {
  Object.assign(me, log.get("me"))
  for (const person of log.get("people") ?? []) people.learn(person)
  inbox.unread = log.get("inbox") ?? 0
  customEmoji.recall(log.get("emoji") ?? [])
  if (log.has("nodes")) recallNodes(log.get("nodes"))
  const records = [...log].filter(([key]) => key.startsWith("chn_")).map(([, record]) => record)
  records.sort((one, other) => other.usedAt - one.usedAt)
  records.forEach((record, index) => {
    const channel = Channel.from(record, { withPages: index < withPagesMax })
    // A conversation is shown by who is in it: if that was not known yet, `ready` brings it again.
    if (channel.isMet || !channel.isDirect) channels.set(channel.id, channel)
  })
}

function keep() {
  isKeeping = true
  watch(people, document.body, () => {
    later("people", () => people.all)
    if (me.id) later("me", () => ({ ...me }))
  })
  watch(inbox, document.body, () => later("inbox", () => inbox.unread))
  watch(customEmoji, document.body, () => later("emoji", () => customEmoji.all))
  watch(connection, document.body, () => {
    const { addresses, members } = nodes
    if (connection.state === "live") later("nodes", () => ({ addresses, members }))
  })
  watch(channels, document.body, () => {
    for (const channel of channels.values()) if (!kept.has(channel)) keepChannel(channel)
    for (const channel of kept) {
      if (channels.get(channel.id) === channel) continue
      kept.delete(channel)
      if (!channels.has(channel.id)) later(channel.id, () => null)
    }
  })
  listen((thing) => {
    const channel = thing instanceof Pages ? channels.get(thing.channelId) : thing
    if (kept.has(channel)) keepChannel(channel)
  })
  document.addEventListener("visibilitychange", () => document.hidden && writeDue())
}

function keepChannel(channel) {
  kept.add(channel)
  later(channel.id, () => channel.record)
}

function later(key, record) {
  if (!due.size) setTimeout(writeDue, pause)
  due.set(key, record)
}

/** A few at a time, so that a thousand channels hold up nobody who types; all of them when the page may go. */
function writeDue() {
  const some = [...due].slice(0, document.hidden ? due.size : atOnce)
  for (const [key] of some) due.delete(key)
  if (some.length) write("log", some.map(([key, record]) => [key, record()]))
  if (due.size) setTimeout(writeDue, pause / 10)
}

/** The session was ended elsewhere: what was read is deleted, what was written waits for the same person. */
export const forgetLog = () => clear("log")

/** Signs out and leaves nothing of this person here. */
export async function leaveNothing() {
  const person = owner()
  await signOut()
  await erase(person)
}

async function erase(person) {
  due.clear()
  outbox.erase(person)
  sections.erase(person)
  localStorage.removeItem(place)
  localStorage.removeItem("roost.place")
  await deleteStore(person)
}
