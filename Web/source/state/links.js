// What the pages behind links say of themselves. A node reads them, so their sites learn nothing of who reads here.

import { get } from "./rest.js"

const keptMax = 500
const keptTime = 3_600_000 // The address of a picture is valid for at least this long.
const askedAtOnce = 4
const kept = new Map() // path and url → { page, until }, or { coming } until it is known; `page` is null where there is none.
const waiting = []
let asking = 0

/** `{ page }` where it is known already, else `{ coming }`, a promise of the same. */
export const pageBehind = (url) => lookUp("/v1/links/preview", url)

/** As `pageBehind`, for the URL of a picture. */
export const pictureBehind = (url) => lookUp("/v1/links/image", url)

function lookUp(path, url) {
  const key = `${path} ${url}`
  const known = kept.get(key)
  if (known && !(known.until < Date.now())) return known
  const asked = { coming: turn().then(async () => ({ page: await get(path, { url }) })).finally(next) }
  if (kept.size >= keptMax) kept.delete(kept.keys().next().value)
  kept.set(key, asked)
  asked.coming.then(({ page }) => kept.set(key, { page, until: Date.now() + keptTime }), () => kept.delete(key))
  return asked
}

async function turn() {
  if (asking >= askedAtOnce) await new Promise((resolve) => waiting.push(resolve))
  else asking += 1
}

function next() {
  const resolve = waiting.shift()
  if (resolve) resolve()
  else asking -= 1
}
