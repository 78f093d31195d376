// @ts-check
// What a page or list shows when it has nothing: the bird, a heading, a sentence and one thing to do.

import { element } from "./element.js"
import { mark } from "./icons.js"

/** @typedef {{ text: string, href?: string, act?: (event: Event) => unknown }} Action */

/**
 * `level` is that of the heading, for a page that has no other.
 * @param {{ title: string, text?: string | Node, action?: Action | false | null, level?: number }} parts
 */
export const emptyState = ({ title, text, action, level = 2 }) =>
  element(
    "div.empty-state",
    {},
    element("div.empty-bird", {}, mark()),
    element(`h${level}`, {}, title),
    text ? element("p", {}, text) : null,
    action ? actionButton(action) : null,
  )

/** @param {Action} action */
const actionButton = ({ text, href, act }) =>
  href ? element("a.primary", { href }, text) : element("button.primary", { type: "button", onclick: act }, text)
