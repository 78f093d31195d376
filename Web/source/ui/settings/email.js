// The account's email address, its verification, and the switch for digests.

import { about, refreshAbout } from "../../state/about.js"
import { watch } from "../../state/changes.js"
import { hasPassword } from "../../state/identities.js"
import { me, people } from "../../state/people.js"
import { get, patch, post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { chosenLanguage } from "../../phrases.js"
import { attempt } from "../messages/actions.js"
import { notLoaded } from "../admin/paged-list.js"
import { personCard } from "../people/person-card.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"
import { withPassword } from "../factors/with-password.js"
import { openForm } from "../widgets/form-dialog.js"
import { field } from "../widgets/form.js"
import { say } from "../widgets/notice.js"
import { notifySetting } from "./notifications.js"
import { actionRow, button, group, toggle } from "./rows.js"

const texts = phrases.mail

export function emailSection() {
  const section = group(texts.title)
  const place = section.lastChild
  section.classList.add("email")
  let isLoaded = false
  let usesPassword = true
  let shown = null
  const draw = () => {
    // The link may be opened on another device. Other changes of people must not take the focus away.
    const now = JSON.stringify([me.email, me.email_verified, about.sendsMail])
    if (!isLoaded || now === shown) return
    shown = now
    const hadFocus = place.contains(document.activeElement)
    place.replaceChildren(addressRow(usesPassword))
    if (hadFocus) place.querySelector("button").focus()
  }
  const load = async () => {
    const answers = await attempt(Promise.all([get("/v1/users/me"), hasPassword(), refreshAbout()]))
    if (!answers) return place.replaceChildren(notLoaded(load))
    people.learn(answers[0])
    usesPassword = answers[1]
    isLoaded = true
    draw()
  }
  watch(people, section, draw)
  load()
  return section
}

function addressRow(usesPassword) {
  const { email, email_verified: isVerified } = me
  const state = element("span.quiet", {}, isVerified ? texts.verified : texts.unverified)
  return element(
    "li",
    {},
    element(
      "div.what",
      {},
      email
        ? element("div.email-address", {}, element("strong", { dir: "ltr" }, email), " · ", state)
        : element("strong", {}, texts.address),
      !(about.sendsMail && isVerified) && element("p.quiet", {}, about.sendsMail ? texts.why : texts.off),
      !usesPassword && element("p.quiet", {}, phrases.identities.addressFromProvider),
    ),
    element(
      "div.controls",
      {},
      email && !isVerified && about.sendsMail && button(texts.askToVerify, () => edit(texts.verifyTitle, usesPassword)),
      button(email ? texts.change : texts.add, () => edit(texts.address, usesPassword)),
      email && button(texts.askToRemove, askToRemove),
    ),
  )
}

/** The dialog without the page, for the welcome card. */
export async function askForAddress() {
  await attempt(hasPassword().then((usesPassword) => edit(me.email ? texts.verifyTitle : texts.address, usesPassword)))
}

function edit(title, usesPassword) {
  const address = element("input", {
    name: "email",
    inputmode: "email",
    autocomplete: "email",
    autocapitalize: "none",
    value: me.email ?? "",
    required: true,
    dir: "ltr",
    autofocus: true,
  })
  const password = element("input", {
    name: "password",
    type: "password",
    autocomplete: "current-password",
    required: true,
  })
  const fields = [
    field(texts.address, address, me.email_verified && texts.changeAbout),
    about.sendsMail && usesPassword && field(phrases.currentPassword, password, texts.passwordAbout),
  ]
  const { sendsMail } = about
  openForm(
    title,
    fields.filter(Boolean),
    sendsMail ? texts.sendLink : phrases.save,
    (values) => save(values, sendsMail),
  )
}

async function save({ email: typed, password }, sendsMail) {
  // An account without a password needs a recent sign-in instead.
  const requestLink = () => withPassword(() => post("/v1/users/me/email/verify", { password }))
  const email = typed.trim()
  // A mistyped password must not cost the verified address. For such an address the request only checks the password.
  if (sendsMail && me.email_verified && !(await requestLink())) return false
  const user = await patch("/v1/users/me", { email })
  people.learn(user)
  if (!sendsMail || user.email_verified) return say(phrases.saved)
  if (chosenLanguage()) await patch("/v1/users/me/settings", { language: chosenLanguage() })
  if (await requestLink()) say(texts.linkSent(email))
}

const askToRemove = () =>
  confirm({
    title: texts.removeTitle,
    object: personCard(me),
    text: texts.removeAbout,
    verb: texts.remove,
    act: async () => people.learn(await patch("/v1/users/me", { email: null })),
  })

/** Hidden in a workspace that sends no mail. */
export function digestSection() {
  const toProfile = element("a.secondary", { href: "#/settings/profile" }, phrases.settingsTexts.toProfile)
  const unverified = actionRow(texts.address, texts.why, toProfile)
  const section = group(
    texts.title,
    notifySetting("mail", { label: texts.digests, hint: texts.digestsAbout, control: toggle("mail") }),
    unverified,
  )
  section.classList.add("digests")
  watch([about, people], section, () => {
    section.hidden = !about.sendsMail
    unverified.hidden = Boolean(me.email_verified)
  })
  attempt(refreshAbout())
  return section
}
