// @ts-check
// The part of search that the first view needs.

import { channels } from "../../state/channel.js"
import { go } from "../shell/route.js"

/**
 * Opens Search with the filter for this channel in its field.
 * @param {{ id: string, name?: string | null }} channel
 */
export function searchChannel({ id, name }) {
  // The search page cannot look up the name of a channel that the user has not joined.
  go(`search?${new URLSearchParams({ in: id, ...(!channels.has(id) && name && { name }) })}`)
}
