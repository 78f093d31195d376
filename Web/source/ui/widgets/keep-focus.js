// @ts-check
// A focused element that is removed or hidden leaves the focus on the body, where a page's keys do nothing.

import { attention } from "../../state/attention.js"
import { watch } from "../../state/changes.js"

/**
 * Calls `refocus` with the element of `part` that has lost the focus in this way.
 * @param {HTMLElement} part
 * @param {(lost: Element) => unknown} refocus
 */
export function keepFocus(part, refocus) {
  /** @type {Element | null} */
  let focused = null

  function check() {
    if (!focused || (focused.isConnected && !focused.closest("[hidden]"))) return
    if (document.activeElement === focused || document.activeElement === document.body) refocus(focused)
  }

  part.addEventListener("focusin", ({ target }) => (focused = target instanceof Element ? target : null))
  part.addEventListener("focusout", ({ relatedTarget: next }) => {
    // A dialog or menu gives the focus back, to an element that may be gone by then.
    if (next instanceof Element && !next.closest("dialog, .popover")) focused = null
  })
  new MutationObserver(check).observe(part, { childList: true, subtree: true, attributeFilter: ["hidden"] })
  watch(attention, part, check) // It changes when a dialog closes.
}
