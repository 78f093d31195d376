// @ts-check
// Saves all rows that a table's filters match as a CSV file.

import { csvOf } from "../../state/csv.js"
import { phrases } from "../../all-phrases.js"
import { numeral } from "../../phrases.js"
import { attempt } from "../messages/actions.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { dayOf } from "../widgets/times.js"

/** @import { Cell } from "../../state/csv.js" */
/** @import { Page } from "./table.js" */

const texts = phrases.adminPages
const attemptsMax = 5

/**
 * `reader` is called at the click, so that a filter that changes meanwhile does not change the export. Leaving the page ends it.
 * @template Item
 * @param {string} name
 * @param {Record<string, (item: Item) => Cell>} columns
 * @param {() => (cursor?: string | null) => Promise<Page<Item>>} reader
 */
export function exportButton(name, columns, reader) {
  const label = element("span", {}, texts.export)
  const onclick = async () => {
    if (button.ariaBusy) return
    button.ariaBusy = "true"
    await attempt(run(reader()))
    button.ariaBusy = null
    label.textContent = texts.export
  }
  const button = element("button.secondary.with-icon", { type: "button", onclick }, icon("download"), label)

  /** @param {(cursor?: string | null) => Promise<Page<Item>>} read */
  async function run(read) {
    /** @type {Cell[][]} */
    const rows = [Object.keys(columns)]
    /** @type {string | null | undefined} */
    let cursor = null
    do {
      const page = await patiently(() => read(cursor))
      if (!button.isConnected) return
      if (page.complete === false) throw new Error(texts.exportIncomplete)
      rows.push(...page.items.map((item) => Object.values(columns).map((cell) => cell(item))))
      label.textContent = texts.exporting(numeral(rows.length - 1))
      cursor = page.next_cursor
    } while (cursor)
    const href = URL.createObjectURL(new Blob([csvOf(rows)], { type: "text/csv" }))
    element("a", { href, download: `${name}-${dayOf(Date.now())}.csv` }).click()
    setTimeout(() => URL.revokeObjectURL(href), 60_000)
  }
  return button
}

/**
 * A long list can reach the rate limit.
 * @template Result
 * @param {() => Promise<Result>} request
 * @returns {Promise<Result>}
 */
export const patiently = (request, attempts = 1) =>
  request().catch(async (problem) => {
    if (problem.code !== "rate_limited" || attempts === attemptsMax) throw problem
    await new Promise((resolve) => setTimeout(resolve, attempts * 2_000))
    return patiently(request, attempts + 1)
  })
