// @ts-check
// A click leaves the focus where the user did not ask for it. What they type next is meant for the message box.
// While a button, a link or selected text has the focus, Chromium on Linux loses the accent of a first dead key.

import { typeInto } from "../writing/text.js"

const controls = "a, button, input, textarea, select, label, summary, video, audio, pre, [role=button]"
// Not PageUp and PageDown, with which the box scrolls the conversation itself.
const movesOn = /^(?:Arrow(?:Up|Down)|Home|End|Tab|Escape|ContextMenu)$/

/** @typedef {(event: Event) => HTMLTextAreaElement | undefined} FieldFor The box that takes keys, if any does. */

/** @type {(fieldFor: FieldFor, isCovered: () => boolean) => void} */
export function followPointer(fieldFor, isCovered) {
  typeSpaces(fieldFor, isCovered)
  focusAfterClicks(fieldFor)
}

/**
 * A space presses a button only if keys led to it.
 * @type {typeof followPointer}
 */
function typeSpaces(fieldFor, isCovered) {
  let isPointing = false
  addEventListener("pointerdown", () => (isPointing = true), true)
  addEventListener("keydown", (event) => {
    if (/^(?:Tab|F6|Arrow)/.test(event.key) && !isCovered()) isPointing = false
    const isOnButton = document.activeElement?.matches("button, summary, a")
    const field = event.key === " " && isPointing && isOnButton && fieldFor(event)
    if (!field) return
    event.preventDefault()
    field.focus()
    typeInto(field, " ")
  }, true)
}

/**
 * A dead key or an input method composes only in a field that had the focus before the key. So a click on nothing in a
 * conversation focuses its box. If the next key moves instead of writing, it acts where the click was.
 * @param {FieldFor} fieldFor
 */
function focusAfterClicks(fieldFor) {
  /** @type {{ field: Element, origin: HTMLElement, node: Node | null, offset: number } | null} */
  let last = null
  addEventListener("click", (event) => {
    const { target } = event
    if (!(target instanceof Element)) return
    const isTouch = matchMedia("(pointer: coarse)").matches || /touch|pen/.test(event.pointerType)
    if (isTouch || !event.detail || !target.closest(".channel, .thread") || target.closest(controls)) return
    // A click on selected text clears the selection only after this event.
    setTimeout(() => {
      const [field, origin, selection] = [fieldFor(event), document.activeElement, getSelection()]
      if (!field || !selection?.isCollapsed || !(origin instanceof HTMLElement) || origin.matches(controls)) return
      const { anchorNode: node, anchorOffset: offset } = selection
      field.focus({ preventScroll: true })
      last = { field, origin, node, offset }
    })
  })
  addEventListener("mousedown", ({ shiftKey }) => {
    // Shift and a click select from the click before.
    if (shiftKey && last?.node?.isConnected) getSelection()?.collapse(last.node, last.offset)
    last = null
  }, true)
  for (const type of ["input", "focusout"]) addEventListener(type, () => (last = null), true)
  addEventListener("keydown", (event) => {
    if (event.target !== last?.field || event.isComposing || !movesOn.test(event.key)) return
    const { field, origin, node, offset } = last
    origin.focus({ preventScroll: true })
    if (document.activeElement === field) return
    getSelection()?.collapse(node?.isConnected ? node : null, offset) // Else the key moves the caret in the field.
    event.stopImmediatePropagation()
    if (!origin.dispatchEvent(new KeyboardEvent("keydown", event))) event.preventDefault()
  }, true)
}
