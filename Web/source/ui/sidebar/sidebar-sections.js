// The sidebar's lists of conversations: favorites, the user's own sections, the other channels, then direct messages.

import { watch } from "../../state/changes.js"
import { channels, counts } from "../../state/channel.js"
import { drafts } from "../../state/drafts.js"
import { me, people, presence } from "../../state/people.js"
import { favorites, sections } from "../../state/sections.js"
import { phrases } from "../../phrases.js"
import { ChannelRows } from "./channel-rows.js"
import { isBelowEdge, revealInSidebar } from "./direct-dock.js"
import { arrange, element, iconButton, named } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { newChannel, openNewMessage, openOrderMenu, openSectionMenu } from "../shell/later.js"
import { say } from "../widgets/notice.js"
import { route } from "../shell/route.js"

const { compare } = new Intl.Collator()
const orders = {
  name: (one, other) => compare(one.title, other.title),
  activity: (one, other) =>
    (other.last_message_at ?? "").localeCompare(one.last_message_at ?? "") || orders.name(one, other),
}

export function sidebarSections() {
  const made = element("div")
  const isGuest = me.role === "guest"
  const starred = section(favorites, phrases.favorites, { hidesEmpty: true })
  const rooms = section("channels", phrases.channels, {
    contains: (channel) => !channel.isDirect && !sections.of(channel),
    buttons: [
      iconButton("sort", phrases.sortSidebar, ({ currentTarget }) => openOrderMenu(currentTarget)),
      !isGuest && iconButton("plus", phrases.newChannel, newChannel),
    ],
  })
  const talks = section("direct", phrases.directMessages, {
    contains: (channel) => channel.isDirect && !sections.of(channel),
    usualOrder: "activity",
    buttons: [!isGuest && iconButton("plus", phrases.newConversation, openNewMessage)],
  })
  talks.className = "direct-section"
  let own = new Map()
  watch(sections, made, () => {
    own = new Map(sections.own.map((each) => {
      const key = `${each.id} ${each.name}`
      return [key, own.get(key) ?? ownSection(each)]
    }))
    arrange(made, [starred, ...own.values(), rooms, talks])
    if (sections.problem) say(sections.problem.message, { isRefusal: true })
    sections.problem = null
  })
  return made
}

const ownSection = ({ id, name }) =>
  section(id, name, {
    buttons: [
      iconButton("more", phrases.changeSection(name), ({ currentTarget }) => openSectionMenu(currentTarget, id, name)),
    ],
  })

/** A collapsed section still shows its unread conversations and the open one. */
function section(
  id,
  title,
  { contains = (channel) => sections.of(channel) === id, usualOrder = "name", buttons, hidesEmpty },
) {
  const order = () => (sections.order === "default" ? usualOrder : sections.order)
  const isListed = (channel) =>
    contains(channel) && !channel.archived_at && (channel.id === route.channelId || !sections.isClosed(channel))
  const standsOut = (channel) => channel.id === route.channelId || channel.calls || (channel.unread && !channel.muted)
  const rows = new ChannelRows(
    (channel) => isListed(channel) && (!sections.isCollapsed(id) || standsOut(channel)),
    (one, other) => orders[order()](one, other),
  )
  const toggle = element(
    "button.collapse",
    { type: "button", onclick: () => (isPinned() ? reveal() : sections.toggleCollapsed(id)) },
    icon("forward"),
    named(title),
  )
  const made = element("div", {}, element("div.section", {}, element("h2", {}, toggle), buttons), rows.element)
  // While the direct messages are docked and some are out of view, their heading leads to them.
  const isPinned = () =>
    id === "direct" && isBelowEdge(made) &&
    made.getBoundingClientRect().top < made.previousSibling.getBoundingClientRect().bottom - 1
  const reveal = () => revealInSidebar(made, "start")
  const draw = () => {
    toggle.ariaExpanded = String(!sections.isCollapsed(id))
    if (hidesEmpty) made.hidden = ![...channels.values()].some(isListed)
    rows.draw()
  }
  // The list of channels can be long, and mostly depends on neither messages nor the route.
  const isFixed = () => id === "channels" && !sections.isCollapsed(id)
  watch(counts, made, () => (order() === "activity" || !isFixed()) && draw())
  watch(route, made, () => isFixed() || draw())
  watch(drafts, made, () => rows.refresh())
  watch([presence, people], made, () => rows.refresh((channel) => channel.isDirect))
  watch([channels, sections], made, draw)
  return made
}
