// The one live connection. It says `auth` with what the page has seen, hears everything since, and when it breaks it
// comes back at another node and says it again.

import { phrases } from "../phrases.js"
import { changed } from "./changes.js"
import { Problem } from "./http.js"
import { here, learnNodes, leave, socketAddress } from "./nodes.js"
import { accessToken, forget, isSignedIn, renew } from "./session.js"
import { admit, moved, openSocket, relay, relayClose, resign, shareSocket } from "./tabs.js"

/** What the page shows of the connection. `missed` counts events that happened while there was none. */
export const connection = { state: "connecting", missed: 0, reason: null, lacksFactor: false }

const patience = 4_000 // An answer that takes longer means that the node is gone.
const doubt = 2_000 // After that a ping asks whether the node still is there.
const frameMax = 65_536 // Bytes. A node ends the connection at a larger one.
const summarize_members_above = 200 // In a larger channel, the number of members may be half a minute old.
const pauses = [0, 100, 400, 1_000, 2_000, 5_000, 10_000]
const lacksFactor = 4499 // Not from a node: a 4403 after which the session can still set up a second factor.
const final = new Set([1002, 1003, 1007, 1008, 1009, 4400, 4403, lacksFactor])

let socket = null
let heartbeat = 0
let failures = 0
let retry = 0
let shownToken = null
let lastRef = 0
const waiting = new Map()
const listener = {}

/**
 * `resume` gives a promise of the cursors and their `cluster_id`, `ready` takes the first answer and those cursors,
 * `hear` every event after it. `state` is what `ready` would say now, for the other tabs.
 */
export function connect(handlers) {
  Object.assign(listener, handlers)
  addEventListener("online", hurry)
  document.addEventListener("visibilitychange", () => document.hidden || check())
  shareSocket({ turn, ask, state: () => connection.state === "live" && listener.state() })
}

/** Another tab has the socket from now on, or this one. */
function turn() {
  if (connection.state === "stopped") return
  forsake(socket)
  socket = null
  end()
  failures = 0
  show({ state: "connecting" })
  open()
}

/** Asks the node for something. Resolves with its `ok`, rejects with a Problem. */
export function ask(type, fields = {}) {
  if (connection.state !== "live") return Promise.reject(lost())
  const ref = (lastRef += 1)
  const frame = JSON.stringify({ type, ref, ...fields })
  if (frame.length > frameMax / 3 && new Blob([frame]).size > frameMax) return Promise.reject(tooLong())
  const countsOf = type === "read" && fields.seq === 0 ? fields.channel_id : null
  const answer = new Promise((resolve, reject) => waiting.set(ref, { resolve, reject, countsOf }))
  socket.send(frame)
  if (type !== "ping") setTimeout(() => waiting.has(ref) && check(), doubt)
  return answer
}

/** Says something that needs no answer, if anybody listens. */
export const tell = (type, fields) => ask(type, fields).catch(() => {})

// An error that is made while the modules load has the browser parse all of them again, for its stack.
const lost = () => new Problem({ code: "unreachable", detail: phrases.connectionLost })
const tooLong = () => new Problem({ code: "too_large", detail: phrases.tooLong })

async function open() {
  clearTimeout(retry)
  const token = await accessToken().catch(() => null)
  if (!token) return isSignedIn() ? again() : stop(phrases.signedOut)
  const address = here()
  shownToken = token
  const opened = (socket = openSocket(socketAddress()))
  let deadline = setTimeout(() => drop(opened, address), patience)
  let position
  opened.onopen = async () => {
    position = await listener.resume()
    if (opened === socket) opened.send(JSON.stringify({ type: "auth", token, summarize_members_above, ...position }))
  }
  opened.onmessage = ({ data }) => {
    if (opened !== socket) return opened.close() // A later one was faster.
    const frame = JSON.parse(data)
    if (frame.code === "second_factor_required") return drop(opened, address, lacksFactor)
    if (frame.type === "reconnect") {
      // After a forced recovery the node does not close the socket.
      clearTimeout(deadline)
      deadline = setTimeout(() => drop(opened, address), frame.delay_ms + doubt)
    }
    if (frame.type !== "ready") return take(frame, data)
    clearTimeout(deadline)
    welcome(frame, position)
  }
  opened.onclose = ({ code }) => {
    clearTimeout(deadline)
    if (opened === socket) closed(code, address)
  }
}

function welcome(ready, position) {
  failures = 0
  clearInterval(heartbeat)
  heartbeat = setInterval(check, ready.heartbeat_ms * 0.8)
  learnNodes(ready.nodes, ready.node_id)
  const missed = listener.ready(ready, position)
  show({ state: "live", missed, reason: null })
  listener.live()
  admit()
}

function take(frame, data) {
  const asked = waiting.get(frame.ref)
  if ("read_seq" in frame && !asked?.isOvertaken) overtakeCounts(frame, asked)
  if (!asked) {
    listener.hear(frame)
    return relay(data)
  }
  waiting.delete(frame.ref)
  if (frame.type === "error") return asked.reject(new Problem(frame))
  if (asked.isOvertaken) return asked.resolve(ask("read", { channel_id: asked.countsOf, seq: 0 }))
  asked.resolve(frame)
  // The node tells other devices how far one has read. The other tabs are this device.
  if ("read_seq" in frame) hearAll({ ...frame, type: "read.updated", ref: undefined })
}

/** Counts are not answered in order with markers. Older ones would move the marker back, so they are asked for again. */
function overtakeCounts(frame, asked) {
  for (const [ref, each] of waiting) {
    if (each.countsOf === frame.channel_id && (!asked?.countsOf || ref < frame.ref)) each.isOvertaken = true
  }
}

function hearAll(frame) {
  listener.hear(frame)
  relay(JSON.stringify(frame))
}

function end() {
  clearInterval(heartbeat)
  for (const { reject } of waiting.values()) reject(lost())
  waiting.clear()
}

function closed(code, address) {
  end()
  if (connection.state === "stopped") return
  if (code === moved) return turn()
  relayClose(code)
  if (code === lacksFactor) connection.lacksFactor = true
  if (code === 4403) forget()
  if (final.has(code)) return stop(phrases.stopped(code))
  if (code === 4401) return renew().then(open, again)
  leave(address)
  again()
}

function again() {
  show({ state: navigator.onLine ? "looking" : "offline" })
  const pause = pauses[Math.min(failures, pauses.length - 1)]
  failures += 1
  clearTimeout(retry)
  retry = setTimeout(open, pause * (0.75 + Math.random() / 2))
}

function hurry() {
  if (connection.state === "live") return check()
  failures = 0
  if (connection.state !== "stopped") again()
}

/** After a closed lid a socket may look open for minutes. A ping tells. */
function check() {
  if (connection.state !== "live") return
  const asked = socket
  const address = here()
  const deadline = setTimeout(() => drop(asked, address), patience)
  ask("ping").then(() => clearTimeout(deadline), () => clearTimeout(deadline))
  showFreshToken()
}

/** A socket ends with its token, unless it is shown a fresh one before. */
async function showFreshToken() {
  const token = await accessToken().catch(() => null)
  if (token && token !== shownToken) tell("auth", { token: shownToken = token })
}

/** Gives a silent socket up without waiting for its close to be answered. */
function drop(silent, address, code = 1006) {
  if (silent !== socket) return
  forsake(silent)
  closed(code, address)
}

function forsake(left) {
  if (!left) return
  left.onopen = left.onclose = left.onmessage = null
  left.close()
}

function stop(reason) {
  resign()
  show({ state: "stopped", reason })
}

function show(change) {
  Object.assign(connection, change)
  changed(connection)
}
