// @ts-check
// Why a search failed, in the user's language.

import { NeedsServer } from "../../state/search-loaded.js"
import { tokensOf } from "../../state/search-query.js"
import { phrases } from "../../all-phrases.js"

const texts = phrases.searching.errors

/**
 * `filter` is the part of the query that is wrong, if one is.
 * @type {(problem: any) => { message: string, filter?: string }}
 */
export function describeFailure(problem) {
  if (problem instanceof NeedsServer) return { message: texts.needsServer(isolated(problem.filter)) }
  const { field, code, filter } = problem.errors?.[0] ?? {}
  if (field !== "q") return { message: problem.message }
  if (!filter) return { message: ["blank", "required"].includes(code) ? texts.blank : texts.tooLong }
  const [{ name, value }] = tokensOf(filter)
  const isPlace = (name === "in" && !value.startsWith("@")) || (name === "to" && value.startsWith("#"))
  const missing = isPlace ? "noChannel" : name === "from" ? "noAuthor" : "noPerson"
  const sentence = texts[code === "invalid_reference" ? missing : code]
  return { message: sentence?.(isolated(filter)) ?? problem.message, filter }
}

/** @param {string} text */
export const isolated = (text) => `\u2068${text}\u2069`
