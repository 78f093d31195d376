// Links by which people sign up.

import { me } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"
import { openInviteDialog } from "./invite-dialog.js"
import { inviteList } from "./invite-list.js"
import { manualLink } from "./manual.js"

export function invitesPart() {
  const reload = () => list.reload()
  const list = inviteList()
  const invite = element(
    "button.primary",
    { type: "button", onclick: () => openInviteDialog(reload) },
    phrases.invitePeople,
  )
  return Object.assign(element("div", {}, list, importHint()), { actions: [invite] })
}

function importHint() {
  const { title, about } = phrases.importHint
  const command = [
    "roost ctl import slack export.zip",
    "--dry-run",
    `--server ${location.origin}`,
    `--user ${me.username}`,
  ].join(" \\\n  ")
  return element(
    "section.fields.admin-card.import-hint",
    {},
    element("h2", {}, title),
    element("p", {}, about),
    element("pre", { dir: "ltr" }, command),
    manualLink("import"),
  )
}
