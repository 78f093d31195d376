// Back from a row of a long list leads to the same place in it. The history entry keeps that place.

const scrollerOf = (list) => list.closest(".column, .list-scroller")

/** Notes the position whenever something in the list is opened. `name` gives what tells this list from others. */
export function keepPosition(list, name) {
  function keep() {
    const scroller = scrollerOf(list)
    if (!scroller) return
    const position = { name: name(), count: list.childElementCount, scrollTop: scroller.scrollTop }
    history.replaceState({ ...history.state, position }, "")
  }
  // Opening a row beside the list replaces the entry's state, and then sends `open`.
  for (const type of ["click", "open"]) list.addEventListener(type, keep, { capture: true })
}

/** `{ count, scrollTop }` if the user has come back to this list. */
export const keptPosition = (name) => (history.state?.position?.name === name ? history.state.position : null)

export function restorePosition(list, position) {
  if (position) scrollerOf(list)?.scrollTo({ top: position.scrollTop })
}
