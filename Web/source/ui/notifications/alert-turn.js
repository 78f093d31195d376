// Every tab hears of a notification, and only one may announce it. Web Locks are missing over plain HTTP, so the tabs
// compare bids on a BroadcastChannel.
//
// A push has the same tag as a tab's notification, so only one of the two shows. While any tab shares a screen, all tabs hold their
// notifications back, and announce them afterwards.

import { owner } from "../../state/session.js"
import { lazy } from "../../lazy.js"

const biddingTime = 200
const claimWait = 3_000 // The timers of a hidden winner may be a second late.
const rememberedMax = 200
const tieBreak = Math.random() // The same for each bid, so that one tab gets all of a burst.
const highest = new Map() // notification id → the highest bid of another tab
const won = new Set()
const waiting = new Set()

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
    for (const check of waiting) check()
    if (highest.size > rememberedMax) highest.delete(highest.keys().next().value)
  }
  return made
})

/** Call it at the start: a tab with its own socket may hear the others' bids before the notification. */
export const joinBidding = () => void line()

/** Resolves with true in one tab, that with the highest whole number as `rank`. */
export async function isOurTurn(id, rank) {
  const bid = rank + tieBreak
  const isOver = () => isClosing || highest.get(id) === Infinity
  // The highest bidder may close or freeze before it claims the turn. The others then bid again.
  for (const round of [id, `${id} again`]) {
    if (isOver()) return false
    line().postMessage({ id: round, bid })
    await new Promise((resolve) => setTimeout(resolve, biddingTime))
    if (!isOver() && !(highest.get(round) > bid)) return claim(id)
    if (!isOver()) await claimOf(id)
  }
  return false
}

const claimOf = (id) =>
  new Promise((resolve) => {
    const end = () => (waiting.delete(check), resolve())
    const check = () => highest.get(id) === Infinity && end()
    waiting.add(check)
    setTimeout(end, claimWait)
  })

function claim(id) {
  line().postMessage({ id, bid: Infinity })
  won.add(id)
  if (won.size > rememberedMax) won.delete(won.keys().next().value)
  return true
}
