// @ts-check
// Inbox, Unreads, Threads, Saved and Drafts with their counts: a row of icons in the sidebar, and a phone's bottom bar.

import { watch } from "../../state/changes.js"
import { channels, counts } from "../../state/channel.js"
import { drafts } from "../../state/drafts.js"
import { inbox, inboxCalls } from "../../state/inbox.js"
import { unreadChannels } from "../../state/reading.js"
import { threads } from "../../state/threads.js"
import { phrases } from "../../phrases.js"
import { route } from "../shell/route.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { unseen, upTo99 } from "./channel-rows.js"

/**
 * `count` depends on the things in `follows`. `alias` is an older name of the page.
 * @typedef {{ page: string, alias?: string, icon: string, text: string, follows?: object[], count?: () => number,
 *   isUrgent?: () => boolean, noun?: string }} View
 */

/**
 * In the order of their shortcuts.
 * @type {View[]}
 */
export const views = [
  {
    page: "inbox",
    icon: "bell",
    text: phrases.inbox,
    follows: [inbox, inboxCalls],
    count: () => inbox.rows,
    isUrgent: () => inbox.hasCalls,
  },
  {
    page: "unreads",
    icon: "unreads",
    text: phrases.unreads,
    follows: [counts, channels],
    count: () => unreadChannels().length,
  },
  {
    page: "threads",
    icon: "reply",
    text: phrases.threads,
    follows: [threads, inboxCalls],
    count: () => threads.unread.size,
    isUrgent: () => inbox.threadCalls > 0,
  },
  { page: "saved", icon: "bookmark", text: phrases.savedMessages },
  {
    page: "drafts",
    alias: "scheduled",
    icon: "draft",
    text: phrases.draftsAndScheduled,
    follows: [drafts, channels],
    count: () => drafts.all().length,
    noun: phrases.draft,
  },
]

export const viewLinks = () => element("div.views", { "data-line": true }, views.map(viewLink))

export function bottomBar() {
  const home = { page: "", icon: "home", text: phrases.homeTab }
  const tabs = [home, ...views.filter(({ page }) => page !== "drafts")]
  return element("nav.views.bottom-bar", { "aria-label": phrases.mainViews }, tabs.map(viewLink))
}

/** @param {View} view */
function viewLink({ page, alias = page, icon: drawing, text, follows, count, isUrgent, noun = phrases.unread }) {
  const link = element("a", { href: `#/${page}`, title: text }, icon(drawing), element("span.view-name", {}, text))
  watch(route, link, () => (link.ariaCurrent = [page, alias].includes(route.page) ? "page" : null))
  if (!count) return link
  const badge = link.appendChild(element("span.badge"))
  watch(follows, badge, () => {
    const number = count()
    badge.hidden = number === 0
    badge.classList.toggle("calls", number > 0 && Boolean(isUrgent?.()))
    badge.replaceChildren(upTo99(number), unseen(noun))
  })
  return link
}
