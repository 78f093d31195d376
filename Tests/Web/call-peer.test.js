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

for (const step of ["answerDelay", "routeDelay"]) {
  Deno.test(`a device whose ${step} is 40 seconds connects`, async () => {
    const { browser, peer } = await offerTo({ answerDelay: 1_000, routeDelay: 1_000, [step]: 40_000 })
    await browser.advance(17_000)
    assert.notEqual(peer.trouble, null)
    await browser.advance(100_000)
    assert.deepEqual([peer.isConnected, peer.trouble], [true, null])
  })
}

Deno.test("the first lost offers are replaced after 15 seconds each", async () => {
  const { browser, rounds } = await offerTo({ answerDelay: null })
  await browser.advance(45_000)
  assert.deepEqual(rounds, [1, 2, 3, 4])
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
