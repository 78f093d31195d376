// A choice among a few named values.

import { element } from "../widgets/element.js"

/** `options` gives the text of each value. */
export function select(options, value, properties = {}) {
  const choices = Object.entries(options).map(([name, text]) =>
    element("option", { value: name, selected: name === String(value ?? "") }, text)
  )
  return element("select", properties, choices)
}
