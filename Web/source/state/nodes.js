// The addresses of the cluster's nodes. Every node serves everything, so there is one rule: stay where it works, and go to
// the next one when it does not.

import { timeouts } from "./timeouts.js"

/** Where the page is: a proxy may give it a path of its own. */
export const home = location.pathname.replace(/\/[^/]*$/, "")

/** `members` are the ids of all nodes, which `ready` names; `urls` their public URLs; `here` is the one that answers. */
export const nodes = { addresses: [home], at: 0, members: [], urls: [], here: null }

/** Where requests go now. */
export const here = () => nodes.addresses[nodes.at]

/**
 * Behind a proxy, a node writes the workspace's public URL into signed URLs, but the client may have been opened at another
 * name. The signature is valid there too.
 */
export function signedURLHere(url) {
  const [, base, path] = /^(https?:[^?]*)(\/(?:s3\/files|v1\/links)\/.*)$/.exec(url) ?? []
  return !path || nodes.addresses.includes(base) ? url : new URL(here() + path, location.href).href
}

/** Leaves a node that failed. Who comes late, when others have left it already, changes nothing. */
export function leave(address) {
  if (address === here()) nodes.at = (nodes.at + 1) % nodes.addresses.length
}

/**
 * Takes what `ready` says. A page that came from the public address of a node may go to those of the others; behind one
 * address for all nodes it stays there.
 */
export function learnNodes(listed, id) {
  nodes.members = listed.map((node) => node.id)
  nodes.here = id
  const addresses = listed.map((node) => node.url).filter(Boolean)
  nodes.urls = addresses
  if (home || !addresses.includes(location.origin)) return
  const current = here() || location.origin
  nodes.addresses = addresses
  nodes.at = Math.max(addresses.indexOf(current), 0)
}

/** The nodes as they were at the last visit: the one that the page belongs to may be down by now. */
export function recallNodes({ addresses, members }) {
  nodes.members = members
  nodes.urls = addresses
  if (!home && addresses.includes(location.origin)) {
    Object.assign(nodes, { addresses, at: addresses.indexOf(location.origin) })
  }
}

/** Reloads the client. If the node that served it is down and no worker has a copy, opens it at the node that answers. */
export async function reloadPage() {
  const isElsewhere = nodes.addresses.length > 1 && here() !== location.origin && !navigator.serviceWorker?.controller
  // Another origin has no session, so a slow node must not be taken for a dead one.
  const asked = { method: "HEAD", cache: "no-store", signal: AbortSignal.timeout(timeouts.opening.milliseconds) }
  if (isElsewhere && !(await fetch("/", asked).catch(() => null))) location.assign(`${here()}/${location.hash}`)
  else location.reload()
}

export function socketAddress() {
  const address = new URL(`${here()}/ws`, location.href)
  address.protocol = address.protocol.replace("http", "ws")
  return address.href
}
