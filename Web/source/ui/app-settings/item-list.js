// A list of small forms within a form, such as an app's commands.

import { phrases } from "../../all-phrases.js"
import { element, iconButton } from "../widgets/element.js"

/**
 * `fieldsOf` makes the fields of an item, whose controls have its keys as `data-key`. They are named as the server names them
 * in errors: `commands[0].name`. The element has `fill(items)` and `items()`. Keys without a control are kept.
 */
export function itemList({ name, legend, hint, addLabel, max, fieldsOf }) {
  const list = element("ul.app-items")
  const add = element("button.secondary", { type: "button", onclick: addEmpty }, addLabel)
  const originals = new WeakMap()
  const controlsOf = (row) => [...row.querySelectorAll("[data-key]")]

  function row(item) {
    const drop = () => {
      made.remove()
      renumber()
      add.focus()
    }
    const made = element("li", {}, element("div", {}, fieldsOf(item)), iconButton("close", phrases.remove, drop))
    originals.set(made, item)
    return made
  }

  function addEmpty() {
    const made = list.appendChild(row({}))
    renumber()
    controlsOf(made)[0].focus()
  }

  function renumber() {
    for (const [place, each] of [...list.children].entries()) {
      for (const control of controlsOf(each)) control.name = `${name}[${place}].${control.dataset.key}`
    }
    add.hidden = list.childElementCount >= max
  }

  const itemOf = (each) => ({
    ...originals.get(each),
    ...Object.fromEntries(controlsOf(each).map(({ dataset, value }) => [dataset.key, value.trim() || null])),
  })
  const note = element("p.field-hint", { id: `${name}-hint` }, hint)
  const group = element("fieldset.app-list", { name, tabindex: -1 }, element("legend", {}, legend), note, list, add)
  return Object.assign(group, {
    fill(items) {
      list.replaceChildren(...items.map(row))
      renumber()
    },
    items: () => [...list.children].map(itemOf),
  })
}
