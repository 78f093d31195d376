// @ts-check
// The author of a message, as its row names them.

import { lazy } from "../../lazy.js"
import { element } from "../widgets/element.js"
import { emojiSign } from "../emoji/emoji-sign.js"
import { signed } from "../people/signed.js"
import { statusOf } from "../people/status.js"

/** @typedef {import("../../../types/api.js").User & { is_tool?: boolean }} Author */

/**
 * A webhook has no profile to go to.
 * @param {Author} author
 */
export const authorLink = (author) =>
  author.is_tool ? element("span.author", { title: author.display_name }, signed(author)) : element(
    "a.author",
    { href: `#/people/${author.id}`, title: `${author.display_name}, @${author.username}` },
    signed(author),
    statusSign(statusOf(author)),
  )

const firstEmoji = lazy(() => new RegExp("\\p{RGI_Emoji}", "v"))

/**
 * There is room for one emoji beside the name. The whole status is its tooltip.
 * @param {string} status
 */
function statusSign(status) {
  if (!status) return null
  const emoji = status.match(/^:([\w+-]+):/)?.[1] ?? status.match(firstEmoji())?.[0] ?? "💬"
  return element("span.author-status", { role: "img", "aria-label": status, title: status }, emojiSign(emoji))
}
