import assert from "node:assert/strict"
import { Browser, Storage } from "./kit/browser.js"

Deno.test("a closing tab leaves an alert to the others, and bids again if it is restored", async () => {
  const [browser, bids] = [new Browser(new Storage()), []]
  globalThis.BroadcastChannel = class {
    postMessage({ id }) {
      bids.push(id)
    }
  }
  const { isOurTurn } = await browser.import("../ui/notifications/alert-turn")
  const turns = []
  for (const type of ["pagehide", "pageshow"]) {
    await browser.dispatch(type)
    turns.push(isOurTurn(type, 1))
    await browser.advance(1_000)
  }
  assert.deepEqual([await Promise.all(turns), new Set(bids)], [[false, true], new Set(["pageshow"])])
})

for (const claims of [true, false]) {
  Deno.test(`a higher bidder that ${claims ? "claims an alert keeps it" : "vanishes leaves the alert"}`, async () => {
    const [browser, lines] = [new Browser(new Storage()), []]
    globalThis.BroadcastChannel = class {
      postMessage() {
        lines.push(this)
      }
    }
    const { isOurTurn } = await browser.import("../ui/notifications/alert-turn")
    const turn = isOurTurn("ntf_1", 0)
    lines[0].onmessage({ data: { id: "ntf_1", bid: 2 } })
    await browser.advance(1_000)
    if (claims) lines[0].onmessage({ data: { id: "ntf_1", bid: Infinity } })
    for (let second = 0; second < 5; second += 1) await browser.advance(1_000)
    assert.equal(await turn, !claims)
  })
}
