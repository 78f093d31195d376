// @ts-check
// A new member's first steps, and anyone's missing email address, above a channel until they are done or closed.

import { about } from "../../state/about.js"
import { watch } from "../../state/changes.js"
import { me, people } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { desktopAlerts, permission } from "../notifications/permission.js"
import { installation } from "../shell/install.js"
import { element, iconButton } from "../widgets/element.js"
import { icon, mark } from "../widgets/icons.js"
import { onDemand } from "../widgets/on-demand.js"

const installApp = onDemand(() => import("../shell/install-dialog.js"), "installApp")
const askForAddress = onDemand(() => import("../settings/email.js"), "askForAddress")

/** @typedef {{ page?: string, act?: () => void, drawing: string, text: string, isDone: boolean }} Step */

/** @param {boolean} hasFirstSteps */
export function welcomeCard(hasFirstSteps) {
  const key = `roost.welcome.${me.id}`
  /** @type {Set<string>} */
  const taken = new Set(JSON.parse(localStorage.getItem(key) ?? "[]"))
  /** @param {string} name */
  const take = (name) => localStorage.setItem(key, JSON.stringify([...taken.add(name)]))
  // Each part is closed by itself, so that the card returns when mail is turned on later.
  const close = () => {
    if (hasFirstSteps) take("closed")
    if (about.sendsMail) take("address-closed")
    card.parentElement.querySelector(".scroller")?.focus()
    card.hidden = true
  }
  const [title, text, list] = [element("h2"), element("p"), element("ul")]
  const card = element(
    "section.welcome",
    {},
    mark(),
    element("div", {}, title, text),
    iconButton("close", phrases.close, close),
    list,
  )
  let drawn = ""
  watch([about, people, permission, installation], card, () => {
    const first = hasFirstSteps && !taken.has("closed") ? firstSteps(taken) : []
    const steps = [...about.sendsMail && !taken.has("address-closed") ? [addressStep()] : [], ...first]
    if (drawn === JSON.stringify(steps)) return
    drawn = JSON.stringify(steps)
    card.hidden = steps.every(({ isDone }) => isDone)
    card.ariaLabel = title.textContent = first.length ? phrases.welcomeNamed(me.display_name) : phrases.welcomeNoAddress
    text.textContent = first.length ? phrases.welcomeSteps : phrases.mail.why
    list.replaceChildren(...steps.map((step) => stepItem(step, take)))
  })
  return card
}

/** @returns {Step} */
const addressStep = () => ({
  act: () => askForAddress(),
  drawing: "mail",
  text: me.email ? phrases.mail.verifyTitle : phrases.welcomeAddress,
  isDone: Boolean(me.email_verified),
})

/**
 * @param {Set<string>} taken
 * @returns {Step[]}
 */
const firstSteps = (taken) =>
  [
    installation.isOnPhone && installation.isPossible &&
    { act: installApp, drawing: "download", text: phrases.install.title, isDone: false },
    { page: "settings/profile", drawing: "person", text: phrases.welcomePicture, isDone: Boolean(me.avatar_url) },
    me.role !== "guest" &&
    { page: "browse", drawing: "hash", text: phrases.welcomeChannels, isDone: taken.has("browse") },
    permission.state !== "unavailable" && {
      page: "settings/notifications",
      drawing: "bell",
      text: phrases.welcomeAlerts,
      isDone: permission.state === "granted" && desktopAlerts.isOn,
    },
  ].filter((step) => step !== false)

/**
 * @param {Step} step
 * @param {(name: string) => void} take
 */
const stepItem = ({ page, act, drawing, text, isDone }, take) =>
  element(
    "li",
    {},
    element(
      `${page ? "a" : "button"}.secondary${isDone ? ".done" : ""}`,
      {
        "aria-description": isDone && phrases.stepDone,
        ...page ? { href: `#/${page}`, onclick: () => take(page) } : { type: "button", onclick: act },
      },
      icon(isDone ? "check" : drawing),
      text,
    ),
  )
