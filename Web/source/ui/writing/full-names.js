// Mentions are shown with full names, so people also type them that way. The server knows only usernames: it would take
// "@Sam Diaz" for a mention of the user `sam`.

import { fold } from "../../state/name-match.js"
import { people } from "../../state/people.js"

const codeOrQuote = /(```[^]*?(?:```|$)|`[^`\n]*`|(?<![^\n]) *>.*)/
const mention =
  /(?<![\w/\\.-])@((?:[\p{L}\p{M}\p{N}]|[.'’-](?=\p{L}))+(?: (?:[\p{L}\p{M}\p{N}]|[.'’-](?=\p{L}))+){1,3})/gu

/** Replaces each `@Full Name` outside code and quotes with the username of the one person who has that name. */
export const withUsernames = (text) =>
  text.split(codeOrQuote).map((part, index) => (index % 2 ? part : part.replace(mention, replacement))).join("")

/** The first `@Full Name` that several people share, and where it ends in the text. */
export function sharedName(text) {
  const prose = text.split(codeOrQuote).map((part, index) => (index % 2 ? "\n".repeat(part.length) : part)).join("")
  for (const { 1: typed, index } of prose.matchAll(mention)) {
    const { name, found } = bearers(typed)
    if (found.length > 1) return { name, end: index + 1 + name.length }
  }
  return null
}

function replacement(whole, typed) {
  const { name, found } = bearers(typed)
  return found.length === 1 ? `@${found[0].username}${typed.slice(name.length)}` : whole
}

/** The longest full name at the start of the words, and the people who have it. */
function bearers(typed) {
  const words = typed.split(" ")
  const active = people.accounts.filter((person) => !person.deactivated_at)
  // In "@ben will you come", the exact username wins over a colleague named Ben Will.
  const handle = active.find(({ username }) => username === words[0])
  for (let count = words.length; count > 1; count -= 1) {
    const name = words.slice(0, count).join(" ").replace(/['’]s$/, "")
    const found = active.filter(({ display_name }) => fold(display_name) === fold(name))
    const isUsername = handle && !found.includes(handle) && name === name.toLowerCase()
    if (found.length && !isUsername) return { name, found }
  }
  return { name: "", found: [] }
}
