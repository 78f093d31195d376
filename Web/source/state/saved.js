// The IDs of the messages that the user has saved for later.

import { changed } from "./changes.js"
import { get, put, remove } from "./rest.js"

let late = null // Changes that arrived while the list was loading.

export const saved = {
  ids: new Set(),

  /** `given` is the list of a `ready`, and saves the request. */
  async read(given) {
    const changes = (late = [])
    const { message_ids } = given ?? await get("/v1/saved-ids")
    if (changes !== late) return
    late = null
    this.ids = new Set(message_ids)
    for (const [id, isSaved] of changes) this.mark(id, isSaved)
    changed(this)
  },

  async set(id, isSaved) {
    await (isSaved ? put : remove)(`/v1/saved/${id}`)
    this.mark(id, isSaved)
  },

  mark(id, isSaved) {
    late?.push([id, isSaved])
    if (isSaved) this.ids.add(id)
    else this.ids.delete(id)
    changed(this)
  },
}
