// @ts-check
// One search with the hits that it has found so far.
// They do not follow later edits and deletions.

import { Problem } from "./http.js"
import { people, peopleIn } from "./people.js"
import { get } from "./rest.js"
import { searchLoaded } from "./search-loaded.js"
import { dateFilters, needsNewerNode, reactionOf, tokensOf } from "./search-query.js"
import { standardEmoji } from "./standard-emoji.js"

const pageSize = 50
/** A page may be empty and still have a next one. Each counts against the user's limit of searches. */
const emptyPagesMax = 4

/** @typedef {{ q: string, kind: string, sort: string, channelId?: string }} Asked */

export class Search {
  /** @type {any[]} */
  hits = []
  /** How many of the first hits are exact matches that stand above the newest ones. */
  exactCount = 0
  /** Whether unavailable channels were left out. */
  isPartial = false
  /** Whether no hit so far has the words themselves. */
  isByPrefix = false
  /** Whether the server could not look inside files. */
  isByNameOnly = false
  /**
   * Set while older messages are still to be searched.
   * @type {string | null}
   */
  searchedBackTo = null
  /** @type {string[]} */
  searchedAsText = []
  /**
   * Words that are the name of too many people to find their mentions.
   * @type {string[]}
   */
  commonNames = []
  /**
   * Why the server did not search, if the hits are from loaded messages.
   * @type {Problem | null}
   */
  outage = null
  /** @type {string | null} */
  #cursor = null
  /** @type {any[]} */
  #loadedRest = []

  /** @param {Asked} asked */
  constructor(asked) {
    this.asked = asked
  }

  get hasMore() {
    return Boolean(this.#cursor) || this.#loadedRest.length > 0
  }

  /** Rejects if the server refuses the query, or cannot be asked about one of its filters. */
  async begin() {
    try {
      await this.more()
    } catch (problem) {
      if (!(problem instanceof Problem && (problem.passes || problem.code === "search_behind"))) throw problem
      // The earlier pages hold, and the user can ask for the rest.
      if (this.searchedBackTo) return
      this.outage = problem
      this.#cursor = null
      if (tokensOf(this.asked.q).some(({ name, value }) => name === "has" && reactionOf(value))) {
        await standardEmoji.load()
      }
      this.#loadedRest = searchLoaded(this.asked.q, this.asked.kind === "files", this.asked.channelId)
      await this.more()
    }
  }

  /** Resolves with the new hits. */
  async more() {
    let found = this.#loadedRest.splice(0, pageSize)
    for (let pages = 0; !this.outage && !found.length && pages < emptyPagesMax; pages += 1) {
      found = await this.#readPage()
      if (!this.#cursor) break
    }
    this.hits.push(...found)
    return found
  }

  async #readPage() {
    const { q, kind, sort, channelId } = this.asked
    const hasDate = tokensOf(q).some(({ name }) => dateFilters.includes(name))
    const page = await get(`/v1/search/${kind}`, {
      q,
      limit: pageSize,
      short_pages: true,
      fallback: "prefix",
      ...(kind === "messages" && { sort, exact_matches: true }),
      ...(channelId && { channel_id: channelId }),
      ...(hasDate && { time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone }),
      ...(this.#cursor && { cursor: this.#cursor }),
    })
    // Only a node of an earlier release leaves `complete` out. Its search for files knows no filters at all.
    if (page.complete === undefined && needsNewerNode(q, kind === "files")) {
      throw new Problem({ code: "unsupported_version", reason: undefined, detail: "" })
    }
    /** @type {any[]} */
    const exact = page.exact_matches ?? []
    const above = [...exact, ...this.hits.slice(0, this.exactCount)].map(({ message }) => message.id)
    /** @type {any[]} */
    const newest = page.items
    const items = [...exact, ...newest.filter(({ message }) => !above.includes(message?.id))]
    await people.know(items.flatMap(({ message, file }) => peopleIn(message ?? file)))
    this.exactCount += exact.length
    this.#cursor = page.next_cursor
    this.searchedBackTo = page.searched_back_to ?? null
    this.isPartial ||= page.complete === false
    if (items.length) this.isByPrefix = Boolean(page.matched_prefixes) && (this.isByPrefix || !this.hits.length)
    if (exact.length) this.isByPrefix = false
    this.isByNameOnly ||= Boolean(page.names_only)
    this.searchedAsText = page.searched_as_text ?? []
    this.commonNames = page.common_names ?? []
    return items
  }
}
