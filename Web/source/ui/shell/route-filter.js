// @ts-check
// A list's filter that is kept in the URL as `?filter=`, so that links, Back and a reload keep it.

import { watch } from "../../state/changes.js"
import { phrases } from "../../all-phrases.js"
import { filterPills } from "../widgets/filters.js"
import { replaceWith, route } from "./route.js"

/**
 * The first of `names` is the default.
 * @param {Record<string, string>} names
 * @param {() => unknown} onchange
 */
export function routeFilter(names, onchange) {
  const { page } = route
  const [first] = Object.keys(names)
  const wanted = () => (Object.hasOwn(names, route.query.filter) ? route.query.filter : first)
  /** @param {Record<string, number>} counts */
  const options = (counts) =>
    Object.entries(names).map(([value, text]) => ({ value, text, count: counts[value] || null }))
  /** @param {string} name */
  const choose = (name) => replaceWith(name === first ? page : `${page}?filter=${name}`)
  let value = wanted()
  const pills = filterPills(phrases.inboxFilter, options({}), value, choose)
  watch(route, pills, () => {
    if (route.page !== page || wanted() === value) return
    pills.update(undefined, value = wanted())
    onchange()
  })
  return {
    element: pills,
    value: () => value,
    choose,
    /** @param {Record<string, number>} counts */
    showCounts: (counts) => pills.update(options(counts)),
  }
}
