// @ts-check
// A list that is read again whenever it may have changed. Rows whose data is the same keep their elements.

import { contained } from "../../state/contained.js"
import { Paced } from "../../state/paced.js"
import { phrases } from "../../all-phrases.js"
import { arrange, element } from "./element.js"
import { emptyState } from "./empty-state.js"
import { itemRow } from "./item-row.js"
import { afterReconnect } from "./outage.js"
import { lastItems } from "./last-items.js"

/** How long each list was when it was last shown, so that Back finds the open row again. */
const lengths = new Map()
const gapPause = 10_000

/**
 * `read` gives the first `length` items, and `stored` those on the device, if it has the list.
 * A page with `hasGaps` lacks rows, and one that `isPartial` lacks at least a part of one.
 * `keep` may return a stand-in for the open item when it leaves the list.
 * `essence` gives the part of an item that its row depends on, if that is not all of it.
 * @template {{ key: string }} Item
 * @param {{
 *   kind: string,
 *   filter: () => string,
 *   step: number,
 *   isReturn: boolean,
 *   read: (length: number) => Promise<{ items: Item[], hasMore: boolean, hasGaps?: boolean, isPartial?: boolean }>,
 *   stored?: (length: number) => Item[] | null,
 *   row: (item: Item) => HTMLElement,
 *   essence?: (item: Item) => unknown,
 *   keep: (item: Item) => Item | false,
 *   empty: () => HTMLElement,
 * }} parts
 */
export function liveList({ kind, filter, step, isReturn, read, stored, row, essence = (item) => item, keep, empty }) {
  const list = element(kind)
  const note = element("div.list-note")
  const gaps = element("p.outage", { hidden: true })
  const more = element("button.secondary", { type: "button", hidden: true, onclick: showMore }, phrases.showMore)
  /** @type {Map<string, { item: Item, made: HTMLElement }>} */
  let rows = new Map()
  let length = (isReturn && lengths.get(kind)) || step
  /** @type {Promise<void> | null} */
  let running = null
  let isStale = false
  let turn = 0
  let drawnTurn = 0
  const refreshes = new Paced(async () => list.isConnected && await refresh(), () => false)
  /** @param {number} pause */
  const refreshSoon = (pause) => refreshes.request(pause, pause)
  const name = () => `${kind} ${filter()}`

  /** One read at a time, and one more after it if anything has changed meanwhile. */
  function refresh() {
    const items = (drawnTurn !== turn || !rows.size) && stored?.(length)
    if (items && items.length) draw({ items, hasMore: false })
    isStale = true
    return running ??= (async () => {
      while (isStale) {
        isStale = false
        const asked = turn
        await read(length).then((page) => asked === turn && draw(page), showFailure)
      }
      running = null
    })()
  }

  /** @param {Awaited<ReturnType<typeof read>>} page */
  function draw({ items, hasMore, hasGaps = false, isPartial = hasGaps }) {
    const old = [...rows.values()]
    const index = drawnTurn === turn ? old.findIndex(({ made }) => made.querySelector("[aria-current]")) : -1
    const kept = index >= 0 && !items.some(({ key }) => key === old[index].item.key) && keep(old[index].item)
    if (kept) items.splice(index, 0, kept)
    rows = new Map(items.map((item) => {
      const json = JSON.stringify(contained(() => essence(item), () => item.key))
      const made = rows.get(json)?.made ?? itemRow(item, () => row(item))
      made.dataset.key = item.key
      return [json, { item, made }]
    }))
    drawnTurn = turn
    arrange(list, [...rows.values()].map(({ made }) => made))
    note.replaceChildren(...(rows.size || hasGaps ? [] : [empty()]))
    gaps.textContent = phrases.listIncomplete
    gaps.hidden = !hasGaps
    if (isPartial) refreshSoon(gapPause) // No frame says that an overload has ended.
    more.hidden = !hasMore
    lengths.set(kind, length)
    lastItems.keep(name(), items)
  }

  /**
   * The rows that this filter showed last stay.
   * @param {Error} problem
   */
  function showFailure({ message }) {
    const items = stored?.(length)
    if (items?.length && (drawnTurn !== turn || items.length >= rows.size)) draw({ items, hasMore: false })
    else if (drawnTurn !== turn || !rows.size) draw({ items: lastItems.of(name()), hasMore: false })
    const action = { text: phrases.tryAgain, act: refresh }
    const failure = rows.size
      ? element("button.secondary", { type: "button", onclick: refresh }, action.text)
      : items
      ? empty()
      : emptyState({ title: phrases.notLoaded, text: message, action })
    note.replaceChildren(afterReconnect(failure, refresh))
    gaps.textContent = phrases.listOutdated
    gaps.hidden = !rows.size && !items
    more.hidden = true
  }

  async function showMore() {
    const shown = rows.size
    const hadFocus = [more, document.body].includes(document.activeElement)
    length += step
    await refresh()
    const isTyping = document.activeElement?.matches("input, textarea")
    if (hadFocus && !isTyping) list.children[shown]?.querySelector("a")?.focus({ preventScroll: true })
  }

  /** Call it when the filter has changed. */
  function restart() {
    turn += 1
    length = step
    return refresh()
  }

  return { element: element("div.paged", {}, gaps, list, note, more), refresh, refreshSoon, restart }
}
