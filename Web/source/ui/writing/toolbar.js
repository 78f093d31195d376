// The formatting buttons of a text field. They are one stop for the Tab key, and the arrow keys move between them.

import { phrases } from "../../phrases.js"
import { element, iconButton } from "../widgets/element.js"
import { formats, shortcutOf } from "./formats.js"

export function toolbar(field, ...others) {
  const buttons = formats.map((format) =>
    iconButton(format.icon, format.label, () => (field.focus(), format.toggle(field)), {
      title: `${format.label} (${shortcutOf(format)})`,
    })
  ).concat(others)
  for (const button of buttons.slice(1)) button.tabIndex = -1
  return element("div.formatting", {
    role: "toolbar",
    "aria-label": phrases.formatting,
    onmousedown: (event) => event.preventDefault(), // The field keeps its selection, and a phone its keyboard.
    onkeydown(event) {
      const way = { ArrowRight: 1, ArrowLeft: -1 }[event.key]
      if (way) buttons.at((buttons.indexOf(event.target) + way) % buttons.length).focus()
    },
  }, buttons)
}
