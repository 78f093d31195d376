// Keeps what the user types while a page or dialog is still loading, and passes it on to the field that then has the focus.

import { isComposing } from "../writing/composing.js"
import { catchUp } from "../shell/route.js"

const waitMax = 3_000
const waits = new Set()
const keys = []
const typingPause = 1_500
let dropsUntil = 0

/** Returns the promise, which should settle when the new view has the focus. */
export function typeAhead(promise) {
  const release = () => {
    clearTimeout(timer)
    if (waits.delete(promise) && keys.length) setTimeout(replay)
  }
  const timer = setTimeout(release, waitMax)
  waits.add(promise)
  promise.then(release, release)
  return promise
}

/** The field did not open. What is typed for it, up to Enter or a pause, must not become a message. */
export function dropTyping() {
  keys.length = 0
  dropsUntil = performance.now() + typingPause
}

// A key can overtake `hashchange`. As a listener of its own, this lets a view that needs no loading finish first.
addEventListener("keydown", catchUp, { capture: true })

addEventListener("keydown", (event) => {
  const { key, shiftKey, isTrusted } = event
  const isDropped = performance.now() < dropsUntil
  if (!isTrusted || !(waits.size || keys.length || isDropped) || isComposing(event)) return
  if ((event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState("AltGraph")) return
  if (key?.length !== 1 && key !== "Enter" && key !== "Backspace") return
  event.preventDefault()
  event.stopImmediatePropagation()
  if (isDropped) dropsUntil = key === "Enter" ? 0 : performance.now() + typingPause
  else keys.push({ key, shiftKey })
}, { capture: true })

function replay() {
  if (catchUp()) return setTimeout(replay)
  while (keys.length && !waits.size) {
    const { key, shiftKey } = keys.shift()
    const event = new KeyboardEvent("keydown", { key, shiftKey, bubbles: true, cancelable: true })
    if (document.activeElement.dispatchEvent(event)) enterKey(document.activeElement, key)
    // Enter may open another view, which needs a moment.
    if (key === "Enter") return setTimeout(replay)
  }
}

/** A key that a script sends has no default action. */
function enterKey(field, key) {
  if (!field.matches("textarea, input:read-write")) return
  if (key === "Enter" && field.matches("input")) return field.form?.requestSubmit()
  const data = key === "Enter" ? "\n" : key
  const inputType = key === "Backspace" ? "deleteContentBackward" : "insertText"
  if (!field.dispatchEvent(new InputEvent("beforeinput", { inputType, data, cancelable: true }))) return
  document.execCommand(key === "Backspace" ? "delete" : "insertText", false, data)
}
