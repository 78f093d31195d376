// Back from a row of a long list leads to the same place in it. The history entry keeps that place.

/** Notes the position whenever something in the list is opened. `name` gives what tells this list from others. */
export function keepPosition(list, name) {
  list.addEventListener("click", () => {
    const column = list.closest(".column")
    if (!column) return
    const position = { name: name(), count: list.childElementCount, scrollTop: column.scrollTop }
    history.replaceState({ ...history.state, position }, "")
  }, { capture: true })
}

/** `{ count, scrollTop }` if the user has come back to this list. */
export const keptPosition = (name) => (history.state?.position?.name === name ? history.state.position : null)

export function restorePosition(list, position) {
  if (position) list.closest(".column")?.scrollTo({ top: position.scrollTop })
}
