// The modals that apps have opened in this tab, and their home tabs. Frames and responses may say the same, in any order.
// A modal does not survive a reload, and an update that arrives during a reconnect is lost.

import { clientId } from "./apps.js"
import { changed } from "./changes.js"

const rememberedMax = 100
const closed = { version: Infinity }

class AppViews {
  /** One for each open modal: `{ botId, views }`. The last view is the one that shows. */
  stacks = []
  /** By bot ID. */
  homes = new Map()
  /** The newest version of each recent view, or `closed`. */
  #newest = new Map()

  hear({ type, bot_id, client_id, view, all }) {
    if (type === "view.published") return this.publish(bot_id, view)
    const stack = this.stacks.find(({ views }) => views[0].id === (view.root_view_id ?? view.id))
    const index = stack?.views.findIndex(({ id }) => id === view.id) ?? -1
    if (type === "view.closed") {
      this.#remember(view.id, closed)
      if (stack && (all || index >= 0)) this.#cut(stack, all ? 0 : index)
      return
    }
    const newest = this.#learn(view)
    if (newest === closed) return
    if (index >= 0) stack.views[index] = newest
    else if (type !== "view.opened") return
    else if (stack) stack.views.push(newest)
    else if (!view.previous_view_id && (client_id ?? clientId) === clientId) {
      this.stacks.push({ botId: bot_id, views: [newest] })
    }
    changed(this)
  }

  /** Makes `view` the top of the stack. Without one, it closes the stack. */
  settle(stack, view) {
    if (!view) return this.#cut(stack, 0)
    const newest = this.#learn(view)
    if (newest === closed || !stack.views.length) return
    const index = stack.views.findIndex(({ id }) => id === view.id)
    if (index < 0) stack.views.push(newest)
    else stack.views[index] = newest
    this.#cut(stack, stack.views.indexOf(newest) + 1)
  }

  publish(botId, view) {
    const old = this.homes.get(botId)
    if (old?.id === view.id && old.version >= view.version) return
    this.homes.set(botId, view)
    changed(this)
  }

  #cut(stack, length) {
    for (const { id } of stack.views.splice(length)) this.#remember(id, closed)
    this.stacks = this.stacks.filter(({ views }) => views.length)
    changed(this)
  }

  #learn(view) {
    if (!(this.#newest.get(view.id)?.version >= view.version)) this.#remember(view.id, view)
    return this.#newest.get(view.id)
  }

  #remember(id, view) {
    this.#newest.delete(id)
    this.#newest.set(id, view)
    if (this.#newest.size > rememberedMax) this.#newest.delete(this.#newest.keys().next().value)
  }
}

export const appViews = new AppViews()
