// The workspace's apps, with their shortcuts and whether they have a home tab.

import { phrases } from "../phrases.js"
import { changed } from "./changes.js"
import { newKey } from "./http.js"
import { people } from "./people.js"
import { get } from "./rest.js"
import { connection } from "./socket.js"

/** Names this tab in requests to apps. Frames reach every tab and device, but a modal opens only where it was asked for. */
export const clientId = newKey()

/** Why a bot or an app did not carry out a request. */
export const botRefusal = (problem, botId) =>
  phrases.botRefusals[problem.reason]?.(people.name(botId)) ?? problem.message

/** What assistants have set, by the id of a thread, or of the app's bot for the conversation itself. */
export const assistantItems = new Map()
/** Thread id → `{ user_id, text, until }`: what an app is doing there. */
export const assistantStatuses = new Map()
export const statusLasts = 120_000

/** `after` is the seq of the conversation at which the prompts were suggested. */
export function learnAssistant(botId, item, after = 0) {
  const key = item.thread_id ?? botId
  const old = assistantItems.get(key)
  const isSame = old && JSON.stringify(old.prompts) === JSON.stringify(item.prompts)
  assistantItems.set(key, { ...item, after: isSame ? old.after : after })
  changed(assistantItems)
}

const listLasts = 60_000

class Apps {
  /** `{ bot_id, home, assistant, shortcuts }` */
  items = []
  #askedAt = -Infinity
  #reading = null

  /**
   * No event tells of apps, so the views that offer them call this. It resolves when the list is new enough.
   * `given` is the list of a `ready`, and saves the request.
   */
  refresh(given) {
    if (given || (connection.state === "live" && Date.now() - this.#askedAt >= listLasts)) {
      this.#askedAt = Date.now()
      this.#reading = this.#read(given).catch(() => {}) // Older nodes have no apps. The list stays until the next call.
    }
    return this.#reading
  }

  hasHome(botId) {
    return this.items.some(({ bot_id, home }) => home && bot_id === botId)
  }

  async #read(given) {
    const { items } = given ?? await get("/v1/apps")
    await people.know(items.map(({ bot_id }) => bot_id))
    this.items = items
    changed(this)
  }
}

export const apps = new Apps()
