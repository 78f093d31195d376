// Addresses of files. An element that shows a picture can bring no token, so a node gives an address that is good for a
// while. It is the same for all who ask here in that time: the browser then has the bytes already.

import { signedURLHere } from "./nodes.js"
import { get } from "./rest.js"

const keptMax = 1_000
const spare = 120_000
const kept = new Map() // → { until, address, url }, of which `address` is the promise of the `url`

const kinds = {
  download: ["download", {}],
  thumbnail: ["thumbnail", {}],
  saving: ["download", { attachment: true }], // The browser saves it, also where it could show it.
}

/** `kind` is `download`, `thumbnail` or `saving`. Rejects with `scanning` while nobody has looked through the file yet. */
export function addressOfFile(id, kind) {
  const key = `${id}/${kind}`
  const known = kept.get(key)
  if (known?.until > Date.now()) return known.address
  const asked = { until: Infinity }
  const [path, query] = kinds[kind]
  asked.address = get(`/v1/files/${id}/${path}`, { redirect: false, ...query }).then((response) => {
    const { url, expires_at } = response
    asked.isUnscanned = response.too_large_to_scan
    asked.until = Date.parse(expires_at) - spare
    return (asked.url = signedURLHere(url))
  })
  asked.address.catch(() => kept.get(key) === asked && kept.delete(key))
  if (kept.size >= keptMax) kept.delete(kept.keys().next().value)
  kept.set(key, asked)
  return asked.address
}

/** What was asked for lately. The browser then shows a picture at once, not a moment later. */
export function knownAddress(id, kind) {
  const { until, url } = kept.get(`${id}/${kind}`) ?? {}
  return until > Date.now() ? url : undefined
}

/** Whether the file was too large for the virus scanner. That is known once `addressOfFile` has resolved. */
export const isUnscanned = (id, kind) => Boolean(kept.get(`${id}/${kind}`)?.isUnscanned)

/** It leads to a node that is gone. */
export const forgetAddress = (id, kind) => kept.delete(`${id}/${kind}`)
