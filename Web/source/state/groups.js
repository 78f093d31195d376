// The workspace's user groups, such as @design. The list is read after each connect, and socket frames keep it current.
// Guests get an empty list.

import { changed } from "./changes.js"
import { get } from "./rest.js"

const pageSize = 200

class Groups {
  #byId = new Map()
  #lateFrames = null // Frames that arrived while the list was loading.

  /** `{ id, handle, name, member_count, is_member }`, sorted by handle. The handle has no `@`. */
  get all() {
    return [...this.#byId.values()].sort((one, other) => (one.handle < other.handle ? -1 : 1))
  }

  get(id) {
    return this.#byId.get(id)
  }

  /** Whether the message mentions a group that the user belongs to. */
  mentionMe(message) {
    return message.parsed?.entities.some(({ type, group_id }) => type === "group" && this.get(group_id)?.is_member) ??
      false
  }

  /** Applies a `group.updated` or `group.removed` frame. */
  hear(frame) {
    this.#lateFrames?.push(frame)
    if (frame.group) this.#byId.set(frame.group.id, frame.group)
    else this.#byId.delete(frame.group_id)
    changed(this)
  }

  /** `given` is the list of a `ready`, and saves the requests. */
  async read(given) {
    const late = (this.#lateFrames = [])
    const loaded = []
    let cursor = null
    do {
      const page = given ?? await get("/v1/groups", { limit: pageSize, ...(cursor && { cursor }) })
      loaded.push(...page.items)
      cursor = page.next_cursor
    } while (cursor)
    if (late !== this.#lateFrames) return // A newer read has started.
    this.#lateFrames = null
    this.#byId = new Map(loaded.map((group) => [group.id, group]))
    late.forEach((frame) => this.hear(frame))
    changed(this)
  }
}

export const groups = new Groups()
