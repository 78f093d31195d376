// @ts-check
// What others see of the user.

import { watch } from "../../state/changes.js"
import { me, people } from "../../state/people.js"
import { get, patch } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { select } from "../admin/select.js"
import { faceButton } from "../files/face.js"
import { avatar } from "../people/avatar.js"
import { openStatusDialog } from "../people/own-status.js"
import { statusLine, statusOf } from "../people/status.js"
import { element } from "../widgets/element.js"
import { exactTime } from "../widgets/times.js"
import { actionRow, button, group, setting } from "./rows.js"

const texts = phrases.settingsTexts

/** @param {number} maxlength */
const textField = (maxlength) => element("input", { maxlength, dir: "auto", autocomplete: "off", enterkeyhint: "done" })

export const profileSection = () =>
  group(
    phrases.profile,
    me.role === "guest" && guestRow(),
    pictureRow(),
    profileSetting("display_name", phrases.name, textField(64), texts.signsInAs(me.username)),
    profileSetting("title", phrases.jobTitle, textField(100)),
    statusRow(),
    profileSetting("time_zone", phrases.timeZone, zones(), texts.timeZoneAbout),
  )

/**
 * @param {"display_name" | "title" | "time_zone"} name
 * @param {string} label
 * @param {HTMLInputElement} control
 * @param {string} [hint]
 */
function profileSetting(name, label, control, hint) {
  control.name = name
  return setting({
    label,
    hint,
    control,
    source: people,
    read: () => me[name] ?? "",
    async store(typed) {
      if (name === "display_name" && !typed.trim()) throw new Error(phrases.fieldErrors.required)
      people.learn(await patch("/v1/users/me", { [name]: typed.trim() }))
    },
  })
}

function guestRow() {
  const end = element("span")
  get("/v1/users/me/permissions").then(({ account_expires_at: at }) => {
    end.textContent = at ? phrases.rights.ownEnd(exactTime(at)) : phrases.rights.noOwnEnd
  }, (problem) => (end.textContent = problem.message))
  return actionRow(phrases.rights.guestAccount, end)
}

function pictureRow() {
  const row = element("li.picture-row")
  let shown = ""
  // Other changes of people must not take the focus away.
  watch(people, row, () => {
    const now = `${me.avatar_url} ${me.display_name}`
    if (now === shown) return
    shown = now
    const hadFocus = row.contains(document.activeElement)
    row.replaceChildren(
      avatar(me.id),
      element("div.what", {}, element("strong", {}, phrases.yourPicture)),
      faceButton(),
    )
    if (hadFocus) row.querySelector("button").focus()
  })
  return row
}

function statusRow() {
  const status = element("span")
  const open = button("", openStatusDialog)
  watch(people, status, () => {
    status.replaceChildren(statusOf(me) ? statusLine(me) : texts.noStatus)
    open.textContent = statusOf(me) ? phrases.ownStatus.edit : phrases.ownStatus.open
  })
  return actionRow(phrases.status, status, open)
}

function zones() {
  // The list lacks UTC and the other names that some zones have.
  const names = [...new Set([me.time_zone ?? "UTC", "UTC", ...Intl.supportedValuesOf("timeZone")])].sort()
  const choices = Object.fromEntries(names.map((name) => [name, name.replaceAll("_", " ")]))
  return select(me.time_zone ? choices : { "": "–", ...choices }, me.time_zone)
}
