// A name, and behind it a small word where no person bears it.

import { channels } from "../../state/channel.js"
import { nameOf, people } from "../../state/people.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../phrases.js"
import { faceOf } from "./avatar.js"
import { element, named } from "../widgets/element.js"
import { addressOf } from "../shell/route.js"
import { briefTime, fullTime } from "../widgets/times.js"

export function signed(person) {
  const { is_bot, is_tool } = person
  const name = named(nameOf(person))
  const kind = is_tool ? phrases.tool : is_bot && phrases.bot
  return kind ? [name, " ", element("span.kind", {}, kind)] : [name]
}

/** Who wrote a message, and where. A conversation that has the name of its author needs no second one. */
export function byline(message) {
  const author = people.authorOf(message)
  const place = channels.get(message.channel_id)
  return element(
    "span.by",
    {},
    element("strong", {}, signed(author)),
    place
      ? place.title !== author.display_name && element("span.quiet", {}, named(place.sign))
      : unjoinedChannel(message.channel_id),
  )
}

const nameLifetime = 60_000
const unjoinedNames = new Map() // The rows of a list share one request for each channel.

/** The name of a channel that the user has not joined. It stays empty if the channel cannot be read. */
function unjoinedChannel(id) {
  if (!unjoinedNames.has(id)) {
    unjoinedNames.set(id, get(`/v1/channels/${id}`).then(({ name }) => name, () => null))
    setTimeout(() => unjoinedNames.delete(id), nameLifetime)
  }
  const made = element("span.quiet")
  unjoinedNames.get(id).then((name) => name && made.append(named(`#${name}`)))
  return made
}

/** A row of a list of messages, which leads to the message. */
export function messageLink(message, words) {
  const { created_at } = message
  return element(
    "a",
    { href: addressOf(message) },
    faceOf(people.authorOf(message)),
    byline(message),
    element("time.quiet", { datetime: created_at, title: fullTime(created_at) }, briefTime(created_at)),
    element("p", { dir: "auto" }, words),
  )
}
