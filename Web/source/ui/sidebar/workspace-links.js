// The sidebar's parts that belong to the workspace: its name, the settings, and an administrator's first steps.

import { about, workspaceName } from "../../state/about.js"
import { watch } from "../../state/changes.js"
import { me, people } from "../../state/people.js"
import { phrases } from "../../phrases.js"
import { element, named } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { canSetUp } from "../shell/landing.js"
import { openInviteDialog } from "../shell/later.js"

export function workspaceHeading() {
  const heading = element("strong.title", { role: "heading", "aria-level": 1 })
  watch(about, heading, () => heading.replaceChildren(named(workspaceName())))
  return heading
}

export const settingsLink = () =>
  element(
    "a.icon-button",
    { href: "#/settings", "aria-label": phrases.settings, title: phrases.settings },
    icon("gear"),
  )

export function firstSteps() {
  const row = (drawing, text, properties) =>
    element("li", {}, element("a", properties, icon(drawing), element("span.title", {}, text)))
  const onclick = (event) => {
    event.preventDefault()
    openInviteDialog()
  }
  const invite = row("plus", phrases.invitePeople, { href: "#/admin/invites", "aria-haspopup": "dialog", onclick })
  const setUp = row("pencil", phrases.setUpWorkspace, { href: "#/setup" })
  watch([about, people], invite, () => {
    invite.hidden = me.role !== "admin"
    setUp.hidden = !canSetUp()
  })
  return [invite, setUp]
}
