// @ts-check
// What views do about a lost connection.

import { watch } from "../../state/changes.js"
import { channels } from "../../state/channel.js"
import { connection } from "../../state/socket.js"

/**
 * Calls `again` after each reconnect, for as long as the element is in the page. Returns the element.
 * @param {HTMLElement} element
 * @param {() => unknown} again
 */
export function afterReconnect(element, again) {
  let wasDown = false
  watch(connection, element, () => {
    const isBack = wasDown && connection.state === "live"
    wasDown = connection.state !== "live"
    if (isBack) again()
  })
  return element
}

/** @type {Map<string, { items: any[], joined: string[] }>} */
const lists = new Map()

/** What each list showed last, for when it cannot be read. */
export const lastItems = {
  /**
   * @param {string} name
   * @param {any[]} items
   */
  keep: (name, items) => lists.set(name, { items, joined: [...channels.keys()] }),

  /**
   * Nothing if the user has left a channel since, whose messages may be among them.
   * @param {string} name
   */
  of(name) {
    const kept = lists.get(name)
    return kept?.joined.every((id) => channels.has(id)) ? [...kept.items] : []
  },
}
