// Cards below a message for the messages that it links to.
// One for a channel that the user has not joined can be about a minute out of date.

import { watch } from "../../state/changes.js"
import { channels } from "../../state/channel.js"
import { linkedMessageLifetime, linkedMessages } from "../../state/linked-messages.js"
import { people } from "../../state/people.js"
import { phrases } from "../../phrases.js"
import { faceOf } from "../people/avatar.js"
import { element } from "../widgets/element.js"
import { excerpt } from "./excerpt.js"
import { placeOf } from "./references.js"
import { addressOf } from "../shell/route.js"
import { byline } from "../people/signed.js"
import { timeLabel } from "../widgets/times.js"

const cardsMax = 3

/** Links in a quote get no card: a forwarded message quotes what it links to. */
export function messagePreviews({ id, parsed }) {
  const ids = new Set()
  let quoteEnd = 0
  for (const entity of parsed.entities) {
    if (entity.offset < quoteEnd) continue
    if (entity.type === "quote") quoteEnd = entity.offset + entity.length
    const linked = placeOf(entity)?.messageId
    if (linked && linked !== id) ids.add(linked)
  }
  return [...ids].slice(0, cardsMax).map((each) => fill(element("div.message-preview", { "data-id": each })))
}

function fill(place) {
  const { id } = place.dataset
  const [channelId, seq] = id.split(".")
  const message = linkedMessages.get(id, channels.has(channelId))
  if (message !== place.shown) place.replaceChildren(...(message ? [card(message)] : []))
  place.shown = message
  // Only the message itself says that it is in a thread.
  if (message?.thread_id) {
    queueMicrotask(() => {
      const links = place.parentElement?.querySelectorAll(`a[href="#/c/${channelId}/${seq}"]`) ?? []
      for (const link of links) link.setAttribute("href", addressOf(message))
    })
  }
  return place
}

function card(message) {
  if (message.deleted_at) return element("p.link-card.quiet", {}, phrases.deletedMessage)
  const { created_at } = message
  return element(
    "a.link-card",
    { href: addressOf(message) },
    element(
      "span.preview-head",
      {},
      faceOf(people.authorOf(message)),
      byline(message),
      timeLabel(created_at),
    ),
    element("span.link-about", { dir: "auto" }, excerpt(message)),
  )
}

/** The start of a thread's first message, which says what a reply is about. */
export const threadSubject = (id) => fillSubject(element("span.thread-subject", { "data-id": id, dir: "auto" }))

function fillSubject(place) {
  const { id } = place.dataset
  const message = linkedMessages.get(id, channels.has(id.split(".")[0]))
  if (message !== place.shown) place.replaceChildren(...(message && !message.deleted_at ? excerpt(message) : []))
  place.shown = message
  return place
}

function fillAll() {
  document.querySelectorAll(".message-preview").forEach(fill)
  document.querySelectorAll(".thread-subject").forEach(fillSubject)
}

watch([linkedMessages, channels], document.body, fillAll)
setInterval(() => document.hidden || fillAll(), linkedMessageLifetime / 4)
