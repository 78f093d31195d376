import assert from "node:assert/strict"
import { Browser, Storage } from "./kit/browser.js"

/** The offering side of a call. The other side answers each offer after `answerDelay`, or never if that is null. */
async function offerTo(other) {
  const browser = new Browser(new Storage())
  let route
  const connection = Object.assign(new EventTarget(), {
    createDataChannel: () => ({}),
    addTransceiver() {},
    getTransceivers: () => [],
    getConfiguration: () => ({}),
    setConfiguration() {},
    createOffer: () => ({ type: "offer" }),
    setLocalDescription: () => clearTimeout(route),
    setRemoteDescription: () => (route = setTimeout(() => connection.become("connected"), other.routeDelay)),
    become(state) {
      connection.connectionState = state
      connection.onconnectionstatechange()
    },
  })
  globalThis.RTCPeerConnection = function () {
    return connection
  }
  const { Peer } = await browser.import("call/peer")
  const rounds = []
  const peer = new Peer({ seat: 1, user_id: "ben" }, true, {
    ice: () => ({}),
    changed() {},
    signal(_, { round }) {
      rounds.push(round)
      const answer = () => peer.hear({ round, description: { type: "answer" } })
      if (other.answerDelay !== null) setTimeout(answer, other.answerDelay)
      return Promise.resolve()
    },
  })
  return { browser, connection, peer, rounds }
}

Deno.test("a late answer leaves the routes their full time", async () => {
  const { browser, peer, rounds } = await offerTo({ answerDelay: 12_000, routeDelay: 12_000 })
  await browser.advance(25_000)
  assert.deepEqual([peer.isConnected, rounds], [true, [1]])
})

Deno.test("a device that needs 40 seconds for an answer connects", async () => {
  const { browser, peer } = await offerTo({ answerDelay: 40_000, routeDelay: 1_000 })
  await browser.advance(16_000)
  assert.equal(peer.trouble, "silent")
  await browser.advance(80_000)
  assert.deepEqual([peer.isConnected, peer.trouble], [true, null])
})

Deno.test("a long outage does not delay the return of a connection", async () => {
  const other = { answerDelay: 100, routeDelay: 100 }
  const { browser, connection, peer } = await offerTo(other)
  await browser.advance(1_000)
  other.answerDelay = null
  connection.become("disconnected")
  await browser.advance(120_000)
  other.answerDelay = 100
  await browser.advance(16_000)
  assert.ok(peer.isConnected)
})
