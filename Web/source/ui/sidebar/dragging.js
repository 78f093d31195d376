// @ts-check
// Dragging a conversation into another section. Its menu does the same without a mouse.

import { sections } from "../../state/sections.js"

/**
 * Follows one drag. Each section in the list has its id in `data-section`.
 * @param {HTMLElement} list
 * @param {{ id: string, isDirect: boolean }} dragged
 * @param {AbortController} drag aborted when the drag ends, which may be before this module has loaded
 */
export function dragBetweenSections(list, dragged, drag) {
  const { signal } = drag
  if (signal.aborted) return
  const usualPlace = dragged.isDirect ? "direct" : "channels"
  /** @type {HTMLElement | null} */
  let over = null

  /** @param {HTMLElement | null} section */
  function mark(section) {
    over?.classList.remove("drop-section")
    section?.classList.add("drop-section")
    over = section
  }

  /** @param {DragEvent} event */
  function hover(event) {
    if (!(event.target instanceof Element)) return
    const section = event.target.closest("[data-section]")
    const id = section?.getAttribute("data-section") ?? "earlier"
    const fits = id === usualPlace || !["channels", "direct", "earlier"].includes(id)
    const isNew = id !== (sections.of(dragged) ?? usualPlace)
    mark(fits && isNew && section instanceof HTMLElement ? section : null)
    if (over) event.preventDefault()
  }

  // Chromium cancels a drag whose row moves at its start.
  setTimeout(() => signal.aborted || list.classList.add("dragging"))
  signal.addEventListener("abort", () => {
    mark(null)
    list.classList.remove("dragging")
  })
  list.addEventListener("dragenter", hover, { signal })
  list.addEventListener("dragover", hover, { signal })
  list.addEventListener("dragleave", ({ relatedTarget }) => {
    if (relatedTarget instanceof Node && !list.contains(relatedTarget)) mark(null)
  }, { signal })
  list.addEventListener("drop", (event) => {
    if (!over) return
    event.preventDefault()
    const { section } = over.dataset
    sections.put(dragged, section === usualPlace ? null : section)
    drag.abort()
  }, { signal })
}
