// Colours code. Prism runs in a worker, because its regular expressions can take very long on unusual input.

import { element } from "../widgets/element.js"

const timeLimit = 2_000 // For one block. After it the worker is replaced, and the block stays plain.
const lengthMax = 100_000
const tokensMax = 10_000
const cachedMax = 200

const url = new URL("../../../highlighter.js", import.meta.url).href
const policy = globalThis.trustedTypes?.createPolicy("highlighter", { createScriptURL: () => url })

const cache = new Map() // Language and text → tokens. A redrawn message gets its colours without a flicker.
const queue = []
let worker = null // Resolves when Prism has loaded.

/** Replaces the element's text with coloured spans, if the language is known. */
export function highlight(code, language) {
  const text = code.textContent
  if (text.length > lengthMax) return
  const job = { code, language, text, key: `${language}\n${text}` }
  if (cache.has(job.key)) return show(job)
  if (queue.push(job) === 1) work()
}

async function work() {
  for (; queue.length > 0; queue.shift()) {
    const [job] = queue
    try {
      const ready = await (worker ??= start())
      if (!job.code.isConnected) continue
      if (!cache.has(job.key)) remember(job.key, await tokenize(ready, job))
      show(job)
    } catch (problem) {
      worker = null
      console.info("The highlighter could not be started, so code stays plain.", problem)
    }
  }
}

function start() {
  const started = new Worker(policy?.createScriptURL("") ?? url, { type: "module" })
  return new Promise((resolve, reject) => {
    started.onmessage = () => resolve(started)
    started.onerror = (event) => (started.terminate(), reject(event))
  })
}

function tokenize(ready, { language, text }) {
  return new Promise((resolve) => {
    const giveUp = () => {
      clearTimeout(timer)
      ready.terminate()
      worker = null
      resolve([])
    }
    const timer = setTimeout(giveUp, timeLimit)
    ready.onerror = giveUp
    ready.onmessage = ({ data }) => (clearTimeout(timer), resolve(data))
    ready.postMessage({ language, text })
  })
}

function remember(key, tokens) {
  if (cache.size >= cachedMax) cache.delete(cache.keys().next().value)
  cache.set(key, tokens.length > tokensMax ? [] : tokens)
}

function show({ code, key }) {
  const tokens = cache.get(key)
  if (tokens.length === 0) return
  code.replaceChildren(...tokens.map(([colour, text]) => (colour ? element(`span.code-${colour}`, {}, text) : text)))
}
