// @ts-check
// The public channels that a search by name has met.

/** @import { Channel } from "../../types/api.js" */

import { channels } from "./channel.js"
import { me } from "./people.js"
import { get } from "./rest.js"

/** The server matches only the start of a channel's name. Most workspaces fit one page, which can be matched here. */
export class PublicChannels {
  /** @type {Map<string, Channel>} */
  #byId = new Map()
  /** @type {Promise<{ next_cursor: string | null }> | null} */
  #firstPage = null

  get unjoined() {
    return [...this.#byId.values()].filter(({ id }) => !channels.has(id))
  }

  /** @param {string} query */
  async search(query) {
    if (me.role === "guest") return
    this.#firstPage ??= this.#read({ limit: 200 }).catch((problem) => {
      this.#firstPage = null
      throw problem
    })
    const { next_cursor } = await this.#firstPage
    if (next_cursor && query) await this.#read({ query, limit: 20 })
  }

  /** @param {object} query */
  async #read(query) {
    const page = await get("/v1/channels", query)
    for (const channel of page.items) this.#byId.set(channel.id, channel)
    return page
  }
}
