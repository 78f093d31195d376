// Links by which people sign up.

import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"
import { importPart } from "./import.js"
import { openInviteDialog } from "./invite-dialog.js"
import { inviteList } from "./invite-list.js"

export function invitesPart() {
  const reload = () => list.reload()
  const list = inviteList()
  const invite = element(
    "button.primary",
    { type: "button", onclick: () => openInviteDialog(reload) },
    phrases.invitePeople,
  )
  return Object.assign(element("div", {}, list, importPart()), { actions: [invite] })
}
