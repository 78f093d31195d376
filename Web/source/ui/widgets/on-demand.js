// Calls a function of a module that is loaded when it is first needed, so that the first view does not wait for it.

import { phrases } from "../../phrases.js"
import { say } from "./notice.js"
import { typeAhead } from "./type-ahead.js"

export const onDemand = (load, name) => async (...values) => {
  // Nodes with a newer page may have no files of this one.
  const module = await typeAhead(load().catch(() => say(phrases.notLoaded, { isRefusal: true })))
  return module?.[name](...values)
}
