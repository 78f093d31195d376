// @ts-check
// The list of a search's hits, with what the user must know about how they were found.

/** @import { Search } from "../../state/search.js" */

import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { element } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { itemRow } from "../widgets/item-row.js"
import { fullTime } from "../widgets/times.js"
import { isolated } from "./search-errors.js"
import { hitRow } from "./search-hits.js"

const texts = phrases.searching

export class SearchResults {
  /** @type {Search | null} */
  #search = null
  #count = element("p.result-count.quiet")
  #notes = element("div.search-notes")
  #exact = element("div.exact-matches")
  #otherHeading = element("h2.result-group.quiet", { hidden: true }, texts.otherResults)
  #list
  #row
  #horizon = element("p.search-horizon.quiet", { role: "status" })
  #instead = element("div")
  #more = element(
    "button.secondary",
    { type: "button", hidden: true, onclick: () => this.#showMore() },
    phrases.showMore,
  )

  /**
   * @param {{ onretry: () => unknown, onkind?: (kind: string) => unknown }} handlers
   * @param {{ row: (hit: any) => HTMLElement, kind: string }} [look] `kind` is the tag and the classes of the list
   */
  constructor(handlers, { row, kind } = { row: hitRow, kind: "ol.results" }) {
    this.handlers = handlers
    this.#list = element(kind)
    /** @type {(hit: any) => HTMLElement} */
    this.#row = (hit) => itemRow(hit, () => row(hit))
    this.element = element(
      "div.search-results",
      {},
      element("div", { role: "status" }, this.#notes, this.#count),
      element("div.paged", {}, this.#exact, this.#otherHeading, this.#list, this.#horizon, this.#more),
      this.#instead,
    )
  }

  wait() {
    this.element.ariaBusy = "true"
  }

  /** After a failure, says which search the hits belong to. Returns whether there are any. */
  keep() {
    this.element.ariaBusy = null
    if (!this.#search?.hits.length) return false
    this.#count.textContent = texts.earlier(isolated(this.#search.asked.q))
    return true
  }

  /** @param {Search} search */
  show(search) {
    this.showInstead(search.hits.length || search.hasMore ? null : this.#nothing(search))
    this.#search = search
    const rows = search.hits.map(this.#row)
    if (search.exactCount) {
      this.#exact.append(
        element("h2.result-group.quiet", {}, texts.exactMatches),
        element("ol.results", {}, rows.splice(0, search.exactCount)),
      )
    }
    this.#list.append(...rows)
    this.#describe(search)
  }

  /** @param {Element | null} content */
  showInstead(content) {
    this.#search = null
    this.element.ariaBusy = null
    for (const part of [this.#count, this.#notes, this.#exact, this.#list, this.#horizon]) part.replaceChildren()
    this.#more.hidden = this.#otherHeading.hidden = true
    this.#instead.replaceChildren(...content ? [content] : [])
    this.element.parentElement?.scrollTo({ top: 0 })
  }

  async #showMore() {
    const search = this.#search
    if (!search || this.element.ariaBusy) return
    this.wait()
    /** @type {HTMLElement[]} */
    const rows = (await attempt(search.more()))?.map(this.#row) ?? []
    if (search !== this.#search) return
    this.element.ariaBusy = null
    this.#list.append(...rows)
    if (!search.hits.length && !search.hasMore) this.#instead.replaceChildren(this.#nothing(search))
    // With J, the focus is on the last row and stays there.
    if (document.activeElement === this.#more) rows[0]?.querySelector("a")?.focus()
    this.#describe(search)
  }

  /** @param {Search} search */
  #describe(
    { hits, hasMore, searchedBackTo, isPartial, isByPrefix, isByNameOnly, searchedAsText, commonNames, outage },
  ) {
    const soFar = hits.length ? texts.soFar(hits.length) : texts.nothingYet
    const counted = hasMore ? phrases.firstResults(hits.length) : phrases.resultCount(hits.length)
    const found = searchedBackTo || (hasMore && !hits.length) ? soFar : counted
    this.#count.textContent = isPartial ? `${found} · ${phrases.searchIncomplete}` : found
    this.#count.classList.toggle("unseen", !hits.length && !hasMore && !isPartial)
    this.#horizon.textContent = searchedBackTo ? texts.backTo(fullTime(searchedBackTo)) : ""
    this.#more.textContent = searchedBackTo ? texts.further : phrases.showMore
    this.#more.hidden = !hasMore
    this.#otherHeading.hidden = !this.#exact.firstChild || !this.#list.firstChild
    const retry = element("button.link", { type: "button", onclick: this.handlers.onretry }, phrases.tryAgain)
    const cause = outage?.code === "unreachable" ? texts.offline : outage?.message
    this.#notes.replaceChildren(
      ...outage ? [element("p.is-partial", {}, `${cause} ${texts.onlyLoaded} `, retry)] : [],
      ...isByPrefix && !hasMore ? [element("p", {}, texts.byPrefix)] : [],
      ...isByNameOnly ? [element("p.is-partial", {}, texts.namesOnly)] : [],
      ...searchedAsText.map((word) => element("p", {}, texts.asText(isolated(word)))),
      ...commonNames.map((word) => element("p", {}, texts.commonName(isolated(word)))),
    )
  }

  /** @param {Search} search */
  #nothing({ asked, outage, isPartial }) {
    if (asked.kind === "messages") {
      return emptyState({ title: texts.nothing, text: outage || isPartial ? texts.tryLater : texts.tryFewer })
    }
    const { onkind } = this.handlers
    const action = onkind && { text: phrases.searchMessages, act: () => onkind("messages") }
    return emptyState({ title: texts.noFile, text: texts.insideFiles, action, level: onkind ? 2 : 3 })
  }
}
