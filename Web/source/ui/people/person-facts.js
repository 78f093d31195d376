// What lists and cards show of a person, kept current.

import { watch } from "../../state/changes.js"
import { people, presence } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { faceOf } from "./avatar.js"
import { element, named } from "../widgets/element.js"
import { clock, localTime } from "./local-time.js"
import { signed } from "./signed.js"

/** Fills `made` with what `draw` returns for the person, and again when any of that changes. */
export function followPerson(id, made, draw) {
  let shown = null
  watch([people, presence, clock], made, () => {
    const person = people.get(id)
    const state = JSON.stringify([person, presence.status.get(id), localTime(person)])
    if (state !== shown) made.replaceChildren(...draw(person).filter(Boolean))
    shown = state
  })
  return made
}

export function presenceText({ id, deactivated_at }) {
  if (deactivated_at) return "" // The name has the mark.
  const texts = { online: phrases.online, away: phrases.away, dnd: phrases.doNotDisturb, offline: phrases.offline }
  return texts[presence.status.get(id)] ?? ""
}

/** The texts that are not empty, with dots between them. */
export const joined = (...texts) => texts.filter(Boolean).flatMap((text) => [" · ", named(text)]).slice(1)

/** A link to the person's card, with picture, presence, name and job title. */
export const personLink = (id, properties) =>
  followPerson(id, element("a.person-link", { href: `#/people/${id}`, ...properties }), (person) => [
    faceOf(person, { withPresence: true }),
    element(
      "span.who",
      {},
      element("strong", {}, signed(person, { showsUsername: true })),
      element("small.quiet", {}, joined(`@${person.username}`, person.title, presenceText(person))),
    ),
  ])

/** Follows the presence of everybody who is in the list now or is added later. */
export function followPresence(list) {
  const ids = () => [...list.querySelectorAll(".person-link")].map((link) => link.hash.split("/").at(-1))
  new MutationObserver(() => presence.show(ids())).observe(list, { childList: true })
}
