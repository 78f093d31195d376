// A person's status, as lists and cards show it.

import { element } from "../widgets/element.js"
import { emojiSign } from "../emoji/emoji-sign.js"

/** The text, unless it has expired. */
export const statusOf = ({ status_text = "", status_until }) =>
  status_until && Date.parse(status_until) <= Date.now() ? "" : status_text

/** The status with emoji in place of their names. The colons of a time such as 10:30:00 start no name. */
export function statusLine(person) {
  const parts = statusOf(person).split(/(?<![\p{L}\p{N}]):([a-z0-9_+-]+(?:::skin-tone-\d)?):/u)
  return element("bdi", {}, parts.map((part, index) => (index % 2 ? emojiSign(part) : part)))
}
