import { channels } from "../../log/channel.js"
import { get } from "../../log/rest.js"
import { phrases } from "../../phrases.js"
import { named } from "../element.js"

/** An administrator may meet channels that they are not in: their names follow. */
export function channelName(id) {
  const made = named(channels.has(id) ? `#${channels.get(id).title}` : phrases.anotherChannel)
  if (!channels.has(id)) get(`/v1/channels/${id}`).then(({ name }) => made.replaceChildren(`#${name}`), () => {})
  return made
}
