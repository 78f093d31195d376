// @ts-check
// Plain text whose web addresses are links, as in a topic.

import { element } from "../widgets/element.js"

// A Markdown link, Slack's form of one (topics are imported), or a bare address.
const links = /\[([^\]\n]+)\]\((https?:\/\/[^\s)]+)\)|<(https?:\/\/[^\s|>]+)(?:\|([^>\n]+))?>|https?:\/\/[^\s<>"]+/gi

/**
 * @param {string} url
 * @param {(Node | string)[]} content
 */
export const outsideLink = (url, ...content) =>
  element("a", { href: url, title: url, target: "_blank", rel: "noopener noreferrer" }, ...content)

/**
 * Punctuation after an address belongs to the sentence, and so does a bracket that the address did not open.
 * @param {string} url
 */
const trimmed = (url) => url.replace(url.includes("(") ? /[.,;:!?'。、]+$/ : /[.,;:!?')\]。、）]+$/, "")

/** @param {string} text */
export function linkedText(text) {
  const parts = []
  let end = 0
  for (const { 0: whole, 1: label, 2: target, 3: slackTarget, 4: slackLabel, index } of text.matchAll(links)) {
    const url = target ?? slackTarget ?? trimmed(whole)
    if (!URL.canParse(url)) continue
    const words = label ?? slackLabel
    // A label that is an address itself could pass for the target.
    const shown = words && !/\w\.\w{2,}|\/\//.test(words) ? words : url.replace(/^https:\/\//i, "")
    parts.push(text.slice(end, index), outsideLink(url, shown))
    end = index + (target ?? slackTarget ? whole.length : url.length)
  }
  return element("bdi", {}, ...parts, text.slice(end))
}
