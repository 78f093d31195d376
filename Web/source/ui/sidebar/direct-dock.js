// Keeps the first direct messages at the sidebar's lower edge, however many channels come before them.

const rowsMax = 4
const shareMax = 0.35 // Of the sidebar's height.

export function dockDirectMessages(scroller) {
  const dock = scroller.querySelector(".direct-section")
  const sizes = new ResizeObserver(() => {
    const [heading, list] = dock.children
    const { top, height } = dock.getBoundingClientRect()
    const ends = [heading, ...[...list.children].slice(0, rowsMax)].map((row) =>
      row.getBoundingClientRect().bottom - top
    )
    const shown = ends.findLast((end) => end <= scroller.clientHeight * shareMax) ?? ends[0]
    dock.style.insetBlockEnd = `${shown - height}px`
    scroller.style.scrollPaddingBlockEnd = `${shown}px` // A channel that gets the focus is not left under the dock.
  })
  sizes.observe(scroller)
  sizes.observe(dock)
  dock.addEventListener("focusin", ({ target }) => isBelowEdge(target) && revealInSidebar(target, "nearest"))
  return scroller
}

export const isBelowEdge = (part) =>
  part.getBoundingClientRect().bottom > part.closest(".places-scroller").getBoundingClientRect().bottom + 1

/** A docked row does not move with the list, so the browser must measure it in its own place. */
export function revealInSidebar(part, block) {
  const dock = part.closest(".direct-section")
  dock?.style.setProperty("position", "static")
  part.scrollIntoView({ block })
  dock?.style.removeProperty("position")
}
