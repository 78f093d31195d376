// The browser's part of `roost login`: a sign-in whose session goes to the terminal as a code, and is not kept here.

import { exchange } from "../../state/http.js"
import { signUpOptions } from "../../state/session.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"
import { copyable } from "../widgets/once.js"
import { directories, providerButton, redirectProviders } from "./buttons.js"

const texts = phrases.identities

export async function terminalPage(_token, door) {
  const choices = await signUpOptions().then(
    providerChoices,
    ({ message }) => [element("p.refusal", { role: "alert" }, message)],
  )
  return show(door, choices, phrases.cancel)
}

function providerChoices(options) {
  const buttons = redirectProviders(options).map((provider) =>
    providerButton(options, provider, { next: "#/terminal" })
  )
  if (!buttons.length) return [element("p", {}, texts.terminalWithoutProvider)]
  const hints = directories(options).map(({ label }) => element("p.quiet", {}, texts.terminalWithDirectory(label)))
  return [element("p", {}, texts.terminalAbout), ...buttons, ...hints]
}

/** Asks for no cookie, so the response has the whole refresh token. */
export async function showCode(ticket, door) {
  const { user, refresh_token } = await exchange("POST", "/auth/login", { body: { ticket } })
  const parts = [
    element("p", {}, texts.pasteCode(user.username)),
    copyable(refresh_token, { autofocus: true }),
    element("p.caution", {}, texts.codeIsSecret),
  ]
  return show(door, parts, phrases.done)
}

const show = (door, parts, leaveText) =>
  new Promise((leave) => {
    const button = element("button.link", { type: "button", onclick: () => leave("") }, leaveText)
    door.show(element("h2", {}, texts.terminalTitle), element("div.fields", {}, parts, button))
  })
