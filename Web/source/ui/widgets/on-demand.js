// Calls a function of a module that is loaded when it is first needed, so that the first view does not wait for it.
// Without a service worker, one that was first called during an outage may need a reload.

import { phrases } from "../../phrases.js"
import { say } from "./notice.js"
import { dropTyping, typeAhead } from "./type-ahead.js"
import { styled } from "./style-sheet.js"

/** `hasField`: the user goes on to type into what the function opens. */
export const onDemand = (load, name, { hasField = false } = {}) => async (...values) => {
  // Nodes with a newer page may have no files of this one.
  const module = await typeAhead(styled(load()).catch(() => say(phrases.notLoaded, { isRefusal: true })))
  if (!module && hasField) dropTyping()
  return module?.[name](...values)
}
