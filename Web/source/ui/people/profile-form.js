// The form in which users change their own profile, status, availability and theme.

import { leaveNothing } from "../../state/keeping.js"
import { reloadPage } from "../../state/nodes.js"
import { outbox } from "../../state/outbox.js"
import { me, people, presence } from "../../state/people.js"
import { patch, put } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { select } from "../admin/select.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"
import { faceButton } from "../files/face.js"
import { field, form } from "../widgets/form.js"
import { offer, say } from "../widgets/notice.js"
import { setTheme, theme } from "../shell/theme.js"
import { minuteOf, tomorrowAt } from "../widgets/times.js"

const hour = 3_600_000

export function profileForm(close) {
  const text = (name, more) => element("input", { name, value: me[name], maxlength: 100, dir: "auto", ...more })
  const until = statusEnd()
  const opened = { ...me }
  let isSaved = false
  const save = async ({ display_name, title, time_zone, status_text, status_until }) => {
    const changes = {
      display_name: display_name.trim(),
      status_text,
      status_until: status_text && status_until ? new Date(status_until) : null,
    }
    // A cluster that is being upgraded refuses these two, and must still take the others.
    if (title.trim() !== (opened.title ?? "")) changes.title = title.trim()
    if (time_zone !== (opened.time_zone ?? "")) changes.time_zone = time_zone
    people.learn(await patch("/v1/users/me", changes))
    isSaved = true
    close()
    say(phrases.saved)
  }
  const made = form(
    [
      faceButton(close),
      element(
        "div.field-pair",
        {},
        field(phrases.name, text("display_name", { required: true, maxlength: 64 })),
        field(phrases.jobTitle, text("title")),
      ),
      field(phrases.status, text("status_text", { placeholder: phrases.statusHint })),
      element("div.field", {}, field(phrases.statusUntil, until), presets(until)),
      element("div.field-pair", {}, field(phrases.availability, availability()), field(phrases.timeZone, zones())),
      themes(),
      element("a", { href: "#/settings" }, phrases.notificationsAndDevices),
    ],
    element(
      "div.buttons",
      {},
      element("button.primary", {}, phrases.save),
      element("button.secondary", { type: "button", onclick: signOut }, phrases.signOut),
    ),
    save,
  )
  const values = () => Object.fromEntries([...new FormData(made)].filter(([name]) => name !== "theme"))
  const before = JSON.stringify(values())
  /** Call it when the form has closed. The theme applies at once, so the rest is easily taken to be saved too. */
  made.offerToSave = () => {
    if (isSaved || JSON.stringify(values()) === before) return
    offer(phrases.profileUnsaved, phrases.save, () => attempt(save(values())))
  }
  return made
}

async function signOut() {
  const question = { title: phrases.signOut, text: phrases.signOutUnsent, verb: phrases.signOut }
  if (outbox.hasUnsent && !(await confirm(question))) return
  history.replaceState(null, "", "#/") // Whoever signs in next starts without this dialog.
  await leaveNothing()
  reloadPage()
}

function statusEnd() {
  const value = new Date(me.status_until) > Date.now() && minuteOf(me.status_until)
  return element("input", { type: "datetime-local", name: "status_until", value, min: minuteOf(Date.now()) })
}

function presets(input) {
  const preset = (text, time) =>
    element("button.filter", { type: "button", onclick: () => (input.value = time ? minuteOf(time()) : "") }, text)
  return element(
    "div.presets",
    {},
    preset(phrases.inHours(1), () => Date.now() + hour),
    preset(phrases.inHours(4), () => Date.now() + 4 * hour),
    preset(phrases.endOfDay, () => tomorrowAt(0)),
    preset(phrases.never),
  )
}

function zones() {
  // The list lacks UTC and the other names that some zones have.
  const names = [...new Set([me.time_zone, "UTC", ...Intl.supportedValuesOf("timeZone")])].filter(Boolean).sort()
  const choices = Object.fromEntries(names.map((name) => [name, name.replaceAll("_", " ")]))
  return select(me.time_zone ? choices : { "": "–", ...choices }, me.time_zone, { name: "time_zone" })
}

/** This choice and that of the theme apply at once. */
function availability() {
  const choices = { online: phrases.online, away: phrases.away, dnd: phrases.doNotDisturb, offline: phrases.invisible }
  const onchange = ({ target }) => attempt(put("/v1/presence", { status: target.value }), phrases.saved)
  return select(choices, presence.status.get(me.id), { onchange })
}

function themes() {
  const choice = (value, text) => {
    const properties = { type: "radio", name: "theme", value, checked: theme() === value }
    return element("label", {}, element("input", { ...properties, onchange: () => setTheme(value) }), text)
  }
  return element(
    "fieldset.choice",
    {},
    element("legend", {}, phrases.colours),
    choice("system", phrases.asSystem),
    choice("light", phrases.light),
    choice("dark", phrases.dark),
  )
}
