// A list that the server gives in pages.

import { watch } from "../../state/changes.js"
import { unavailable } from "../../state/channel.js"
import { Paced } from "../../state/paced.js"
import { people } from "../../state/people.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { arrange, element } from "../widgets/element.js"
import { itemRow } from "../widgets/item-row.js"
import { keepPosition, keptPosition, restorePosition } from "../widgets/list-position.js"
import { afterReconnect } from "../widgets/outage.js"

/** Stands in a list that could not be read. It tries again after a reconnect. */
export function notLoaded(again, text = phrases.notLoaded) {
  const button = element("button.secondary", { type: "button", onclick: () => again() }, phrases.tryAgain)
  return afterReconnect(element("li.empty", {}, element("p", {}, text), button), again)
}

const pageSize = 50
const refreshPause = 1_000
const gapPause = 10_000

/** A filter, on the server or here, can leave pages empty. One step reads at most this many pages to fill the list. */
const pagesMax = 40

/**
 * `row` makes an element of an item and its page, or null to leave it out. `peopleOf` names the people whom it shows. `kind` is the tag and
 * the classes of the list. `empty` is a text, or a function that gives content. `before` gives items that precede the
 * server's, and `offline` those to show when the server cannot be reached. `onread` gets all items that have been read.
 *
 * The element has a `reload`. With another query it starts again; without one it keeps as many rows as were shown.
 * Its `refresh` does so soon and silently, and keeps the rows that are unchanged. `follows` are things whose changes cause one.
 */
export function pagedList(
  path,
  { query = {}, row, peopleOf = () => [], empty, kind = "ul.rows", before, offline, onread, follows = [] },
) {
  const list = element(kind)
  const more = element(
    "button.secondary",
    { type: "button", hidden: true, onclick: () => read(cursor) },
    phrases.showMore,
  )
  const gaps = element("p.outage", { hidden: true }, phrases.listIncomplete)
  const made = element("div.paged", {}, gaps, list, more)
  const rowsOf = (items, page) => items.map((item) => itemRow(item, () => row(item, page))).filter(Boolean)
  let items = []
  let cursor = null
  let turn = 0
  let reading = 0
  let pagesShown = 1

  async function read(from = null, wanted = 1, isSilent = false) {
    const asked = (turn += 1)
    const rows = []
    const found = from ? [...items] : []
    let next = from
    let pages = 0
    let hasGaps = Boolean(from) && !gaps.hidden
    const needsMore = () => (isSilent ? pages < pagesShown : rows.length < wanted && pages < pagesMax)
    for (; pages === 0 || (next && needsMore()); pages += 1) {
      const request = get(path, { limit: pageSize, ...query, ...(next && { cursor: next }) })
      reading += 1
      // After a silent failure the list stays as it is.
      const page = await (isSilent ? request.catch(() => null) : attempt(request))
      if (page) await people.know(page.items.flatMap(peopleOf).filter(Boolean))
      reading -= 1
      if (asked !== turn) return // Another query has followed.
      if (!page) return from || isSilent || showFailure()
      rows.push(...rowsOf(page.items, page))
      found.push(...page.items)
      hasGaps ||= page.unavailable_channel_ids?.length > 0
      next = page.next_cursor
    }
    pagesShown = from ? pagesShown + pages : pages
    cursor = next
    items = found
    onread?.(items)
    more.hidden = !cursor
    gaps.hidden = !hasGaps
    if (hasGaps) refreshes.request(gapPause, gapPause) // No frame says that an overload has ended.
    rows.unshift(...(from ? list.children : rowsOf(before?.() ?? [])))
    if (!rows.length && !cursor && !hasGaps) {
      rows.push(element("li.empty", {}, typeof empty === "function" ? empty() : empty))
    }
    if (isSilent) update(rows)
    else arrange(list, rows)
  }

  /** If the row with the focus has changed or moved, the focus goes to the same control of the row with that link. */
  function update(rows) {
    const controls = (each) => [...each?.querySelectorAll("a, button") ?? []]
    const focused = [...list.children].find((each) => each.contains(document.activeElement))
    const index = controls(focused).indexOf(document.activeElement)
    arrange(list, keepingUnchanged(rows))
    if (index < 0 || list.contains(document.activeElement)) return
    const successor = [...list.children].find((each) => controls(each)[0]?.href === controls(focused)[0].href)
    controls(successor)[index]?.focus({ preventScroll: true })
  }

  /** An unchanged row keeps its element, and with it the focus. */
  function keepingUnchanged(rows) {
    const old = new Set(list.children)
    return rows.map((fresh) => {
      for (const each of old) if (each.isEqualNode(fresh) && old.delete(each)) return each
      return fresh
    })
  }

  const refreshes = new Paced(async () => {
    if (made.isConnected) await (reading ? made.refresh() : read(null, 1, true))
  }, () => false)
  made.refresh = () => refreshes.request(refreshPause)

  function showFailure() {
    more.hidden = true
    const rows = rowsOf(offline?.() ?? [])
    list.replaceChildren(...rows, notLoaded(read, rows.length ? phrases.listOutdated : phrases.notLoaded))
  }

  made.reload = (changedQuery = query) => {
    const wanted = changedQuery === query ? list.childElementCount : 1
    query = changedQuery
    return read(null, Math.max(wanted, 1))
  }
  const name = () => `${path}?${new URLSearchParams(query)}`
  const position = keptPosition(name())
  keepPosition(list, name)
  read(null, position?.count).then(() => restorePosition(list, position))
  watch(follows, made, () => made.isConnected && made.refresh())
  watch(unavailable, made, () => gaps.hidden || made.refresh())
  return made
}
