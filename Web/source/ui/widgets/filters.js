// @ts-check
// The one style of filters: a row of pills, of which one is chosen.

import { numeral } from "../../phrases.js"
import { element } from "./element.js"

/**
 * The row marks the clicked pill itself. Its `update` shows new counts or another choice, and keeps the focus.
 * @template Value
 * @param {string} label
 * @param {{ value: Value, text: string, count?: number | string | null }[]} options
 * @param {Value} chosen
 * @param {(value: Value) => unknown} onchange
 */
export function filterPills(label, options, chosen, onchange) {
  /** @type {HTMLElement} */
  const row = element("div.filters", { role: "group", "aria-label": label })

  /** @param {number} index */
  function choose(index) {
    if (options[index].value === chosen) return
    update(options, options[index].value)
    onchange(chosen)
  }

  function update(newOptions = options, newChosen = chosen) {
    const isNewChoice = newChosen !== chosen
    options = newOptions
    chosen = newChosen
    while (row.childElementCount > options.length) row.lastElementChild?.remove()
    for (const [index, { value, text, count }] of options.entries()) {
      const pill = row.children[index] ??
        row.appendChild(element("button.filter", { type: "button", onclick: () => choose(index) }))
      const number = typeof count === "number" ? numeral(count) : count
      pill.setAttribute("aria-pressed", String(value === chosen))
      pill.setAttribute("data-value", String(value))
      pill.replaceChildren(text, ...(number ? [" ", element("span.filter-count", {}, number)] : []))
    }
    if (isNewChoice) reveal()
  }

  /** On a phone the row scrolls. `scrollIntoView` would also move the page. */
  function reveal() {
    const pill = row.querySelector("[aria-pressed=true]")?.getBoundingClientRect()
    const { left, right } = row.getBoundingClientRect()
    if (pill && (pill.left < left || pill.right > right)) row.scrollLeft += (pill.left + pill.right - left - right) / 2
  }

  update()
  // Only a row in the page has sizes, and counts that arrive later make the pills wider.
  const sizes = new ResizeObserver(reveal)
  for (const part of [row, ...row.children]) sizes.observe(part)
  return Object.assign(row, { update })
}
