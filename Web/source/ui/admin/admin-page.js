// What administrators and moderators see: one part at a time, named in the address (`#/admin/invites`).

import { me } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { backButton } from "../shell/back-button.js"
import { emojiSection } from "../emoji/custom-emoji.js"
import { element } from "../widgets/element.js"
import { hasOutgoing, outgoingSection } from "../hooks/outgoing.js"
import { route } from "../shell/route.js"
import { auditPart } from "./audit.js"
import { clusterPart } from "./cluster.js"
import { invitesPart } from "./invites.js"
import { mailPart } from "./mail.js"
import { peoplePart } from "./accounts.js"
import { reportsPart } from "./reports.js"
import { signOnPart } from "./sign-on.js"
import { workspacePart } from "./workspace.js"

const parts = {
  people: { title: phrases.people, make: peoplePart },
  invites: { title: phrases.invites, make: invitesPart },
  reports: { title: phrases.reports, make: reportsPart, isForModerators: true },
  settings: { title: phrases.settings, make: workspacePart },
  "sign-on": { title: phrases.signOnAdmin.title, make: signOnPart },
  mail: { title: phrases.mail.title, make: mailPart },
  emoji: { title: phrases.emoji, make: emojiSection, isForModerators: true },
  webhooks: { title: phrases.webhooks, make: () => outgoingSection(null), isThere: hasOutgoing },
  audit: { title: phrases.auditLog, make: auditPart },
  cluster: { title: phrases.cluster, make: clusterPart },
}

const isAllowed = (part) => me.role === "admin" || (me.role === "moderator" && part?.isForModerators)

/** Nothing for those who have no business here. */
export function adminPage() {
  const part = parts[route.part]
  if (!part || !isAllowed(part)) return null
  const links = Object.entries(parts).filter(([, each]) => isAllowed(each)).map(([name, { title, isThere }]) => {
    const isHere = name === route.part
    const link = element(
      "a",
      { href: `#/admin/${name}`, "aria-current": isHere && "page", hidden: Boolean(isThere) },
      title,
    )
    isThere?.().then((found) => (link.hidden = !found))
    // A phone has no room for all of them.
    if (isHere) requestAnimationFrame(() => link.scrollIntoView({ block: "nearest", inline: "center" }))
    return link
  })
  return element(
    "main.plain.admin",
    { "aria-label": phrases.administration },
    element(
      "header.head",
      {},
      backButton(),
      element("h1", {}, phrases.administration),
    ),
    element("nav.tabs", { "aria-label": phrases.administration }, links),
    // The audit log has nothing else to focus, and keys must be able to scroll it.
    element(
      route.part === "cluster" ? "div.column.wide" : "div.column",
      route.part === "audit" ? { tabindex: 0 } : {},
      part.make(),
    ),
  )
}
