// The channels and people that one talks to, what is unread there, and which node one sits on.

import { watch } from "../../state/changes.js"
import { inbox, inboxCalls } from "../../state/inbox.js"
import { me, people } from "../../state/people.js"
import { threads } from "../../state/threads.js"
import { phrases } from "../../phrases.js"
import { avatar } from "../people/avatar.js"
import { unseen, upTo99 } from "./channel-rows.js"
import { dockDirectMessages } from "./direct-dock.js"
import { element, iconButton, named } from "../widgets/element.js"
import { icon, mark } from "../widgets/icons.js"
import { openNewMessage, openSwitcher } from "../shell/later.js"
import { perch } from "./perch.js"
import { route } from "../shell/route.js"
import { sidebarSections } from "./sidebar-sections.js"
import { statusLine } from "../people/status.js"
import { withUnreadMarkers } from "./unread-markers.js"
import { firstSteps, settingsLink, workspaceHeading } from "./workspace-links.js"

export function sidebar() {
  const self = element("a.self", { href: "#/people/me" })
  const adminPart = { admin: "people", moderator: "reports" }[me.role]

  const made = element(
    "nav.sidebar",
    { "aria-label": phrases.channelsAndPeople },
    element(
      "header.brand",
      {},
      mark(),
      workspaceHeading(),
      me.role !== "guest" && iconButton("pencil", phrases.newMessage, openNewMessage),
    ),
    element(
      "button.jump-to",
      { type: "button", onclick: () => openSwitcher() },
      icon("search"),
      element("span", {}, phrases.jumpToPlace),
      element("kbd", {}, "Ctrl K"),
    ),
    withUnreadMarkers(dockDirectMessages(element(
      "div.places-scroller",
      {},
      element(
        "ul.places",
        {},
        place("inbox", "bell", phrases.inbox, {
          counted: inbox,
          count: () => inbox.rows,
          isUrgent: () => inbox.hasCalls,
        }),
        place("threads", "reply", phrases.threads, {
          counted: threads,
          count: () => threads.unread.size,
          isUrgent: () => inbox.threadCalls > 0,
        }),
        place("saved", "bookmark", phrases.savedMessages),
        place("scheduled", "clock", phrases.scheduled),
        place("browse", "compass", phrases.allChannels),
        place("directory", "people", phrases.people, { sibling: "groups" }),
        adminPart && place("admin", "sliders", phrases.administration, { href: `#/admin/${adminPart}` }),
        firstSteps(),
      ),
      sidebarSections(),
    ))),
    element("footer", {}, self, settingsLink(), perch()),
  )

  watch(
    people,
    self,
    () =>
      self.replaceChildren(
        avatar(me.id),
        element("span.title", {}, named(me.display_name)),
        element("small", {}, statusLine(me)),
      ),
  )
  return made
}

/** `count` says how many of the things in `counted` are unread. `sibling` is another page that the row stands for. */
function place(page, drawing, text, { href = `#/${page}`, counted, count, isUrgent, sibling = page } = {}) {
  const link = element("a", { href }, icon(drawing), element("span.title", {}, text))
  if (counted) {
    const badge = element("span.badge")
    link.append(badge)
    watch([counted, inboxCalls], badge, () => {
      badge.classList.toggle("calls", isUrgent())
      link.classList.toggle("unread", isUrgent() && count() > 0)
      badge.hidden = count() === 0
      badge.replaceChildren(upTo99(count()), unseen(phrases.unread))
    })
  }
  watch(route, link, () => markHere(link, route.page === page || route.page === sibling))
  return element("li", {}, link)
}

function markHere(link, isHere) {
  if (isHere) link.setAttribute("aria-current", "page")
  else link.removeAttribute("aria-current")
}
