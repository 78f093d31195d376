// The service worker: keeps the page's files, so that it opens without a network. One worker belongs to one version of the
// page, and becomes active only with all files of that version. What it answers from there is therefore never half old.
// Its other jobs are in `worker/`. `scripts/web` appends those files to this one, so all share one scope.
//
// The cache has English and the language in use, and nothing of the manual. A new worker takes over when every open window shows
// its version. The document comes from the cache unless the network delivers it within 0.5 s, or 2 s for a reload. A proxy's
// redirect, 401, 403 or 407 is passed on, so that its sign-in page appears.
//
// A tab without a worker asks an upgraded node for its on-demand modules. If one has moved, the node sends `source/outdated.js`,
// which reloads the tab. Otherwise it sends the new module, which may fail to load beside the old ones.

const files = new URL("./", location) // …/page/VERSION/
const home = new URL("../../", files)
const name = `roost ${files.pathname}`
const patience = 2_000
const openingPatience = 500
const busyMax = 250
const timePerFile = 30 // What a slow device needs for a request on any link.

/** What the document does not name: modules and pictures that only some need. */
const others = [
  "dusk.svg",
  "mark-mention.svg",
  "mark-unread.svg",
  "icon-192.png",
  "icon-badge.png",
  "highlighter.js",
  "vendor/prism.js",
]

addEventListener("install", (event) => {
  event.waitUntil(keepAll())
  // Browsers that take such rules need not ask the worker for each file. The document has none: a race with the network
  // would be won by a response whose body never arrives.
  event.addRoutes?.([
    { condition: { urlPattern: new URLPattern({ pathname: `${files.pathname}*` }) }, source: { cacheName: name } },
  ])
})
addEventListener("activate", (event) => event.waitUntil(forgetOthers()))
addEventListener("fetch", (event) => {
  const { method, mode, url } = event.request
  const { pathname } = new URL(url)
  if (method !== "GET") return
  if (mode === "navigate" && pathname === home.pathname) event.respondWith(openPage(event))
  else if (url.startsWith(files.href)) event.respondWith(file(event.request))
})

addEventListener("message", (event) => {
  if (event.data.type === "activate") event.waitUntil(activateIfSafe())
  if (event.data.type === "language") event.waitUntil(keepLanguage(event.data.language))
  if (event.data.type === "newest") event.waitUntil(newestVersion().then((url) => event.ports[0].postMessage(url)))
})

/** While nodes are upgraded, one answers with the files of its own version, and does not call them immutable. */
const isWhole = ([address, answer]) =>
  address.startsWith(files.href) && answer.ok && answer.headers.get("cache-control")?.includes("immutable")

const sleep = (delay) => new Promise((resolve) => setTimeout(resolve, delay))

/** Reads a whole response, however long that takes. It gives up only when nothing has arrived for `silenceMax`. */
async function download(address, options, silenceMax) {
  const controller = new AbortController()
  let timer
  const progress = () => {
    clearTimeout(timer)
    timer = setTimeout(() => controller.abort(), silenceMax)
  }
  progress()
  try {
    const answer = await fetch(address, { priority: "low", ...options, signal: controller.signal })
    const reader = answer.clone().body?.getReader()
    do progress()
    while (reader && !(await reader.read()).done)
    return answer
  } finally {
    clearTimeout(timer)
  }
}

/** Tries three times, each with more patience. */
async function downloadWithRetries(address, options) {
  for (const silenceMax of [15_000, 30_000]) {
    const answer = await download(address, options, silenceMax).catch(() => null)
    if (answer && answer.status < 500) return answer
    await sleep(silenceMax / 30)
  }
  return download(address, options, 60_000)
}

const documentOptions = { cache: "no-cache", redirect: "error" }
const filesNamedIn = (text) => [...text.matchAll(/"(page\/[^"]+)"/g)].map(([, address]) => new URL(address, home).href)
const startModuleOf = (text) => filesNamedIn(text).find((address) => address.endsWith("/source/start.js"))
const versionIn = (text) => startModuleOf(text)?.replace(/source\/start\.js$/, "") ?? null

/** Browsers end an installation after five minutes. Each file is stored at once, so the next attempt goes on from there. */
async function keepAll() {
  const began = Date.now()
  const document = await downloadWithRetries(home, documentOptions)
  const roundTrip = Date.now() - began
  const text = await document.clone().text()
  if (!document.ok || versionIn(text) !== files.href) throw new Error("The nodes have another version of the page")
  const cache = await caches.open(name)
  const addresses = new Set([...filesNamedIn(text), ...others.map((address) => new URL(address, files).href)])
  for (const { url } of await cache.keys()) addresses.delete(url)
  await inBatches([...addresses], roundTrip, async (address) => {
    const answer = await downloadWithRetries(address)
    if (!isWhole([address, answer])) throw new Error("The nodes have several versions of the page")
    return { stored: cache.put(address, answer) }
  })
  await cache.put(home.href, document)
  // That the cache exists proves nothing: `keepLanguage` makes it again.
  if (!(await kept(home.href))) throw new Error("Another version was activated, and has deleted these files")
}

/**
 * Leaves half of a narrow link to the user: the time that a batch takes beyond a round trip and the device's own work is
 * the time that it filled the link, and the pause after it. `load` resolves when its file has arrived, with the promise that
 * it is `stored`.
 */
async function inBatches(addresses, roundTrip, load) {
  let size = 1
  let fastest = roundTrip
  const storing = []
  while (addresses.length) {
    const began = Date.now()
    const results = await Promise.allSettled(addresses.splice(0, size).map(load))
    const took = Date.now() - began
    storing.push(...results.map(({ value, reason }) => value?.stored ?? Promise.reject(reason)))
    if (results.some(({ status }) => status === "rejected")) break
    // A file from the HTTP cache says nothing about the link.
    if (took > roundTrip / 10) fastest = Math.min(fastest, took)
    const busy = took - fastest - results.length * timePerFile
    // A browser has six connections to a node without HTTP/2. Over a long way, two stay free.
    const sizeMax = fastest > busyMax ? 4 : 32
    size = busy > 4 * busyMax ? Math.ceil(size / 2) : Math.min(busy > busyMax ? size + 1 : 2 * size, sizeMax)
    if (busy > busyMax) await sleep(Math.min(busy, 10_000))
  }
  await Promise.allSettled(storing) // The next attempt needs none of these again.
  await Promise.all(storing)
}

const languageFile = (code) => new URL(`languages/${code}.js`, files).href

/** English is among the files of every version. Of the other languages, only the one in use is kept. */
async function keepLanguage(code) {
  const cache = await caches.open(name)
  const unused = Object.keys(summaries).filter((each) => each !== code && each !== "en")
  await Promise.all(unused.map((each) => cache.delete(languageFile(each), { ignoreVary: true })))
  const address = languageFile(code)
  if (code === "en" || await kept(address)) return
  const answer = await downloadWithRetries(address)
  if (isWhole([address, answer])) await cache.put(address, answer)
}

async function keptLanguage() {
  for (const code of Object.keys(summaries)) if (code !== "en" && await kept(languageFile(code))) return code
  return "en"
}

/** A window of another version still needs that version's files, which activation deletes. */
async function activateIfSafe() {
  const versions = await Promise.all((await appWindows()).map(versionOf))
  if (versions.every((version) => version === files.href)) skipWaiting()
}

async function appWindows() {
  const all = await clients.matchAll({ type: "window", includeUncontrolled: true })
  return all.filter(({ url }) => new URL(url).pathname === home.pathname)
}

/** Null for a window that is frozen, or from an earlier release. */
const versionOf = (client) =>
  new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel()
    port1.onmessage = ({ data }) => resolve(data)
    client.postMessage({ type: "version" }, [port2])
    setTimeout(resolve, patience, null)
  })

/** A worker becomes active when no window shows the version before. */
async function forgetOthers() {
  const old = (await caches.keys()).filter((key) => key.startsWith("roost ") && key !== name)
  await Promise.all(old.map((key) => caches.delete(key)))
}

const kept = async (address) => (await caches.open(name)).match(address, { ignoreVary: true })

/** The version that the nodes named at the last start, as a promise. */
let named = null
let mustAskProxy = false

/** The URL of the files of the nodes' version, or null without a connection. */
async function newestVersion() {
  const ask = async () => versionIn(await (await download(home, documentOptions, 60_000)).text())
  return await Promise.race([named, sleep(patience)]) ?? await ask().catch(() => null)
}

/** The nodes say which version is the newest. If they are slow or silent, it is the one that is here. */
async function openPage(event) {
  const { request, resultingClientId } = event
  const asked = fetch(request)
  const text = asked.then((answer) => answer.ok ? answer.clone().text() : "").catch(() => "")
  named = text.then(versionIn)
  const stored = await kept(home.href)
  if (!stored || mustAskProxy) {
    mustAskProxy = false
    return asked.catch((error) => stored ?? Promise.reject(error))
  }
  // Whoever reloads wants what is new, and waits a little longer for it.
  const deadline = AbortSignal.timeout(["reload", "no-cache"].includes(request.cache) ? patience : openingPatience)
  const late = new Promise((resolve) => (deadline.onabort = () => resolve(null)))
  const usable = usableDocument(asked, text, deadline).catch(() => null)
  const answer = await Promise.race([usable, late])
  if (!answer) event.waitUntil(Promise.race([showLateSignIn(asked, resultingClientId), sleep(30_000)]))
  return answer ?? stored
}

/** A document is of use only when all of it is here, and that of another version only with its code. */
async function usableDocument(asked, reading, signal) {
  const [answer, text] = await Promise.all([asked, reading])
  if (asksToSignIn(answer)) return answer
  if (!text) return null
  const start = startModuleOf(text)
  // The document's headers name the cluster's nodes, which change.
  if (versionIn(text) === files.href) await (await caches.open(name)).put(home.href, answer.clone())
  else if (start && !(await caches.match(start, { ignoreVary: true }))) await (await fetch(start, { signal })).blob()
  return answer
}

async function showLateSignIn(asked, clientId) {
  if (!asksToSignIn(await asked.catch(() => null))) return
  const client = await clients.get(clientId)
  mustAskProxy = Boolean(client?.navigate)
  await client?.navigate?.(home.href)
}

/** A proxy in front of the nodes may redirect to its own sign-in page, or ask for credentials. The person must see that. */
const asksToSignIn = (answer) => answer?.type === "opaqueredirect" || [401, 403, 407].includes(answer?.status)

const file = async (request) => (await kept(request.url)) ?? fetch(request)
