// Somebody's card, or one's own with what can be changed there.

import { leaveNothing } from "../log/keeping.js"
import { me, people, presence } from "../log/people.js"
import { get, patch, put } from "../log/rest.js"
import { phrases } from "../phrases.js"
import { attempt, talkTo } from "./actions.js"
import { select } from "./admin/select.js"
import { avatar } from "./avatar.js"
import { openDialog } from "./dialog.js"
import { element, named } from "./element.js"
import { faceButton } from "./files/face.js"
import { labelled } from "./form-dialog.js"
import { route } from "./route.js"
import { signed } from "./signed.js"
import { setTheme, theme } from "./theme.js"
import { dateOf, minuteOf } from "./times.js"

export async function openProfile(id) {
  const isMine = id === "me" || id === me.id
  const person = isMine ? me : await attempt(get(`/v1/users/${id}`))
  if (route.profile !== id) return // One has gone on meanwhile.
  if (!person) return history.back()
  people.learn(person)
  openDialog(
    isMine ? phrases.you : phrases.profile,
    (close) => element("div", {}, card(person), isMine ? own(close) : actions(person, close)),
    {
      className: "profile",
      onclose: () => location.hash === `#/people/${id}` && history.back(),
    },
  )
}

function card(person) {
  return element(
    "div.card",
    {},
    avatar(person.id, { withPresence: true }),
    element("h3", {}, signed(person)),
    element(
      "p.quiet",
      {},
      named(`@${person.username}`),
      ` · ${phrases[person.role]} · ${phrases.since(dateOf(person.created_at))}`,
    ),
    person.status_text && element("p", { dir: "auto" }, person.status_text),
  )
}

const actions = (person, close) =>
  element(
    "button.primary",
    { type: "button", autofocus: true, onclick: () => (close(), talkTo([person.id])) },
    phrases.writeMessage,
  )

function statusEnd() {
  const value = new Date(me.status_until) > Date.now() && minuteOf(me.status_until)
  return element("input", { type: "datetime-local", name: "status_until", value, min: minuteOf(Date.now()) })
}

/** A choice holds at once, as that of colours does. */
function availability() {
  const choices = { online: phrases.online, away: phrases.away, dnd: phrases.doNotDisturb, offline: phrases.invisible }
  const onchange = ({ target }) => attempt(put("/v1/presence", { status: target.value }), phrases.saved)
  return select(choices, presence.status.get(me.id), { onchange })
}

function own(close) {
  const save = async (event) => {
    event.preventDefault()
    const fields = Object.fromEntries(new FormData(event.target))
    fields.status_until = fields.status_text && fields.status_until ? new Date(fields.status_until) : null
    if (await attempt(patch("/v1/users/me", fields), phrases.saved)) close()
  }
  const choice = (name, text) =>
    element(
      "label",
      {},
      element("input", {
        type: "radio",
        name: "theme",
        value: name,
        checked: theme() === name,
        onchange: () => setTheme(name),
      }),
      text,
    )
  return element(
    "form.fields",
    { onsubmit: save },
    faceButton(close),
    element(
      "label",
      {},
      phrases.name,
      element("input", { name: "display_name", value: me.display_name, required: true, maxlength: 64, dir: "auto" }),
    ),
    element(
      "label",
      {},
      phrases.status,
      element("input", {
        name: "status_text",
        value: me.status_text,
        maxlength: 100,
        dir: "auto",
        placeholder: phrases.statusHint,
      }),
    ),
    labelled(phrases.statusUntil, statusEnd()),
    labelled(phrases.availability, availability()),
    element(
      "fieldset.choice",
      {},
      element("legend", {}, phrases.colours),
      choice("system", phrases.asSystem),
      choice("light", phrases.light),
      choice("dark", phrases.dark),
    ),
    element("a", { href: "#/settings" }, phrases.notificationsAndDevices),
    element(
      "div.buttons",
      {},
      element("button.primary", {}, phrases.save),
      element(
        "button.secondary",
        { type: "button", onclick: () => leaveNothing().then(() => location.reload()) },
        phrases.signOut,
      ),
    ),
  )
}
