// Every tab hears of a notification, and only one may announce it. Web Locks are missing over plain HTTP, so the tabs
// compare bids on a BroadcastChannel.

import { owner } from "../../state/session.js"
import { lazy } from "../../lazy.js"

const biddingTime = 200
const rememberedMax = 200
const tieBreak = Math.random() // The same for each bid, so that one tab gets all of a burst.
const highest = new Map() // notification id → the highest bid of another tab
const won = new Set()

// A closing tab keeps running for a moment. If it won then, no tab would announce the notification.
let isClosing = false
addEventListener("pagehide", () => (isClosing = true))
addEventListener("pageshow", () => (isClosing = false))

const line = lazy(() => {
  const made = new BroadcastChannel(`roost.alerts.${owner()}`)
  made.onmessage = ({ data: { id, bid } }) => {
    // A tab that opens during a ring has heard none of the bids.
    if (won.has(id) && bid < Infinity) made.postMessage({ id, bid: Infinity })
    highest.set(id, Math.max(bid, highest.get(id) ?? -Infinity))
    if (highest.size > rememberedMax) highest.delete(highest.keys().next().value)
  }
  return made
})

/** Call it at the start: a tab with its own socket may hear the others' bids before the notification. */
export const joinBidding = () => void line()

/** Resolves with true in one tab, that with the highest whole number as `rank`. */
export async function isOurTurn(id, rank) {
  if (isClosing) return false
  const bid = rank + tieBreak
  line().postMessage({ id, bid })
  await new Promise((resolve) => setTimeout(resolve, biddingTime))
  if (highest.get(id) > bid) return false
  line().postMessage({ id, bid: Infinity }) // For tabs that hear of it later.
  won.add(id)
  if (won.size > rememberedMax) won.delete(won.keys().next().value)
  return true
}
