// Brings bytes to an address that a node has given. `fetch` does not tell how far an upload has come, so this is the one
// place with an XMLHttpRequest.

import { phrases } from "../phrases.js"
import { Problem } from "./http.js"

const patience = 30_000 // Without any progress. A node that is gone may keep its connection open.

/** Sends what follows `from`. `onprogress` is told how many of all bytes are on their way. */
export function transfer({ method, url, headers }, bytes, { from, signal, onprogress }) {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    const stop = () => request.abort()
    const fail = () => (end(), reject(interrupted()))
    let silence = 0
    const wait = () => {
      clearTimeout(silence)
      silence = setTimeout(stop, patience)
    }
    const end = () => {
      clearTimeout(silence)
      signal.removeEventListener("abort", stop)
    }
    request.upload.onprogress = ({ loaded }) => (wait(), onprogress(from + loaded))
    request.onload = () => (request.status < 300 ? (end(), resolve()) : fail())
    request.onerror = request.onabort = fail
    signal.addEventListener("abort", stop)
    request.open(method, url)
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value)
    if (from > 0) request.setRequestHeader("content-range", `bytes ${from}-${bytes.size - 1}/${bytes.size}`)
    wait()
    request.send(from > 0 ? bytes.slice(from) : bytes)
  })
}

const interrupted = () => new Problem({ code: "unreachable", detail: phrases.uploadInterrupted })
