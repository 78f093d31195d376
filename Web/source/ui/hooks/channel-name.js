import { channels } from "../../state/channel.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../phrases.js"
import { named } from "../widgets/element.js"

/** An administrator may meet channels that they are not in: their names follow. */
export function channelName(id) {
  const made = named(channels.has(id) ? `#${channels.get(id).title}` : phrases.anotherChannel)
  if (!channels.has(id)) get(`/v1/channels/${id}`).then(({ name }) => made.replaceChildren(`#${name}`), () => {})
  return made
}
