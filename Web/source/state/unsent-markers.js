// Read markers are sent after a pause. Those that a reload interrupts wait in the tab's storage.

import { me } from "./people.js"

/** `unsent` gives pairs of ID and seq. Returns a function that gives, once, the pairs from before the reload. */
export function keepOverReload(name, unsent) {
  const key = () => `roost.unsent.${name}.${me.id}`
  addEventListener("pagehide", () => unsent().length && sessionStorage.setItem(key(), JSON.stringify(unsent())))
  return () => {
    const kept = JSON.parse(sessionStorage.getItem(key())) ?? []
    sessionStorage.removeItem(key())
    return kept
  }
}
