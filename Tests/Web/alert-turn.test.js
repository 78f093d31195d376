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
