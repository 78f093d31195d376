// Brings bytes to an address that a node has given. `fetch` does not tell how far an upload has come, so this is the one
// place with an XMLHttpRequest.

import { phrases } from "../phrases.js"
import { fromProxy, Problem } from "./http.js"
import { signedURLHere } from "./nodes.js"
import { connection } from "./socket.js"
import { timeouts } from "./timeouts.js"

const extensionsMax = 3

// A range per request keeps below the body limits of proxies. Ranges must end at multiples of this size.
const rangeSize = 8 * 2 ** 20

/** Sends the next range of `bytes`, which starts at `from`, and resolves with its end. `onprogress` gets offsets in `bytes`. */
export function transfer({ method, url, headers }, bytes, { from, signal, onprogress }) {
  const to = Math.min(from + rangeSize, bytes.size)
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    const stop = () => request.abort()
    const fail = () => (end(), reject(failure(request)))
    let silence = 0
    const { sockets } = connection
    // A node that is gone may keep its connection open. While the socket lives, silence more likely means a narrow link.
    const wait = (extensions = 0) => {
      const isAlive = () => connection.state === "live" && connection.sockets === sockets
      clearTimeout(silence)
      silence = timeouts.upload.start(() => (extensions < extensionsMax && isAlive() ? wait(extensions + 1) : stop()))
    }
    const end = () => {
      clearTimeout(silence)
      signal.removeEventListener("abort", stop)
    }
    request.upload.onprogress = ({ loaded }) => (wait(), onprogress(from + loaded))
    const began = Date.now()
    const succeed = () => (end(), timeouts.upload.took(Date.now() - began), resolve(to))
    request.onload = () => (request.status < 300 ? succeed() : fail())
    request.onerror = request.onabort = fail
    signal.addEventListener("abort", stop)
    request.open(method, signedURLHere(url))
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value)
    if (to - from < bytes.size) request.setRequestHeader("content-range", `bytes ${from}-${to - 1}/${bytes.size}`)
    wait()
    request.send(bytes.slice(from, to))
  })
}

/** Retrying does not help against a size limit or a full disk. After anything else, the upload asks the node how to go on. */
function failure(request) {
  if (request.status === 413) return new Problem(fromProxy(request))
  if (request.status === 507) return new Problem({ code: "disk_full", detail: phrases.refusals.disk_full })
  return new Problem({ code: "unreachable", detail: phrases.uploadInterrupted })
}
