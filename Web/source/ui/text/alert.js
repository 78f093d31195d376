// @ts-check
// The alerts of monitoring tools arrive as text that starts with a sign of their state and a bold title. They are shown as cards.

import { element } from "../widgets/element.js"

/** The signs of each colour, as `colourBar` names it. */
const signs = { danger: "🔴🔥🚨❌", warning: "🟡🟠⚠", good: "🟢✅" }

/** @param {string} text */
export function alertColour(text) {
  const [, sign] = text.match(/^(\p{Extended_Pictographic})\uFE0F? \*\*/u) ?? []
  return sign && Object.entries(signs).find(([, each]) => each.includes(sign))?.[0]
}

/**
 * Sets the labels of facts such as `env: production` in the quiet colour.
 * @param {HTMLElement} text
 */
export function quietLabels(text) {
  for (const node of [...text.childNodes]) {
    if (!(node instanceof Text)) continue
    const pieces = node.data.split(/(?<=\n| · |[,.] )([a-z][\w./-]*: )/)
    node.replaceWith(...pieces.map((piece, index) => (index % 2 ? element("span.quiet", {}, piece) : piece)))
  }
  return text
}
