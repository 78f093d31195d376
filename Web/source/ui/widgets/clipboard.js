// Copies text, also over plain HTTP, where browsers have no `navigator.clipboard`.

import { element } from "./element.js"

/** Resolves with whether the text was copied. Call it soon after a click or a key press. */
export async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    return copySelection(text)
  }
}

function copySelection(text) {
  const focused = document.activeElement
  const source = element("textarea.unseen", { readonly: true, "aria-hidden": "true", tabindex: -1 })
  source.value = text
  // Nothing outside a modal dialog can be selected.
  const place = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body
  place.append(source)
  source.focus({ preventScroll: true })
  source.select()
  const isCopied = document.execCommand("copy")
  source.remove()
  focused?.focus({ preventScroll: true })
  return isCopied
}
