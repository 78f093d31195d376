// @ts-check
// A new member's first steps, above #general until they are done or closed.

import { watch } from "../../state/changes.js"
import { me, people } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { element, iconButton } from "../widgets/element.js"
import { icon, mark } from "../widgets/icons.js"

export function welcomeCard() {
  const key = `roost.welcome.${me.id}`
  /** @type {Set<string>} */
  const taken = new Set(JSON.parse(localStorage.getItem(key) ?? "[]"))
  /** @param {string} name */
  const take = (name) => localStorage.setItem(key, JSON.stringify([...taken.add(name)]))
  const close = () => {
    take("closed")
    card.parentElement.querySelector(".scroller")?.focus()
    card.hidden = true
  }
  const list = element("ul")
  const card = element(
    "section.welcome",
    { "aria-label": phrases.welcomeNamed(me.display_name) },
    mark(),
    element(
      "div",
      {},
      element("h2", {}, phrases.welcomeNamed(me.display_name)),
      element("p", {}, phrases.welcomeSteps),
    ),
    iconButton("close", phrases.close, close),
    list,
  )
  /** @type {boolean | null} */
  let hadPicture = null
  watch(people, card, () => {
    if (hadPicture === Boolean(me.avatar_url)) return
    hadPicture = Boolean(me.avatar_url)
    const steps = [
      { page: "settings/profile", drawing: "person", text: phrases.welcomePicture, isDone: hadPicture },
      me.role !== "guest" &&
      { page: "browse", drawing: "hash", text: phrases.welcomeChannels, isDone: taken.has("browse") },
      {
        page: "settings/notifications",
        drawing: "bell",
        text: phrases.welcomeAlerts,
        isDone: taken.has("settings/notifications"),
      },
    ].filter((step) => step !== false)
    card.hidden = taken.has("closed") || steps.every(({ isDone }) => isDone)
    list.replaceChildren(...steps.map(({ page, drawing, text, isDone }) =>
      element(
        "li",
        {},
        element(
          isDone ? "a.secondary.done" : "a.secondary",
          { href: `#/${page}`, onclick: () => take(page), "aria-description": isDone && phrases.stepDone },
          icon(isDone ? "check" : drawing),
          text,
        ),
      )
    ))
  })
  return card
}
