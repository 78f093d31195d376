// The sidebar's lists: unread direct messages, favorites, the user's own sections, the other channels, then direct messages.

import { watch } from "../../state/changes.js"
import { channels, counts } from "../../state/channel.js"
import { drafts } from "../../state/drafts.js"
import { me, people, presence } from "../../state/people.js"
import { favorites, sections } from "../../state/sections.js"
import { phrases } from "../../phrases.js"
import { newChannel, openAddMenu, openNewMessage, openRowMenu, openSectionMenu } from "../shell/later.js"
import { route } from "../shell/route.js"
import { arrange, element, iconButton, named } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { onContextMenu } from "../widgets/long-press.js"
import { say } from "../widgets/notice.js"
import { ChannelRows } from "./channel-rows.js"
import { channelOfRow, dragBetweenSections } from "./dragging.js"

const { compare } = new Intl.Collator()
const orders = {
  name: (one, other) => compare(one.title, other.title),
  activity: (one, other) =>
    (other.last_message_at ?? "").localeCompare(one.last_message_at ?? "") || orders.name(one, other),
}

const wasOnTop = new WeakMap()

/** Unread direct messages come first. The open one stays where it was, so that reading it moves nothing. */
function isOnTop(channel) {
  if (channel.id !== route.channelId || !wasOnTop.has(channel)) wasOnTop.set(channel, channel.calls > 0)
  return wasOnTop.get(channel)
}

export function sidebarSections() {
  const made = element("div.sections")
  const isLoose = (channel) => channel.isDirect && !sections.of(channel)
  const waiting = section("unread", phrases.unreadDirectMessages, {
    contains: (channel) => isLoose(channel) && isOnTop(channel),
    usualOrder: "activity",
    hidesEmpty: true,
  })
  const starred = section(favorites, phrases.favorites, { hidesEmpty: true })
  const rooms = section("channels", phrases.channels, {
    contains: (channel) => !channel.isDirect && !sections.of(channel),
    add: iconButton("plus", phrases.addChannels, ({ currentTarget }) => openAddMenu(currentTarget, newChannel), {
      "aria-haspopup": "menu",
    }),
  })
  const talks = section("direct", phrases.directMessages, {
    contains: (channel) => isLoose(channel) && !isOnTop(channel),
    usualOrder: "activity",
    add: me.role !== "guest" && iconButton("plus", phrases.newConversation, openNewMessage),
  })
  const showAll = element(
    "button.link.show-all",
    { type: "button", onclick: () => sections.toggleUnreadOnly() },
    phrases.showAllConversations,
  )
  let own = new Map()
  watch(sections, made, () => {
    own = new Map(sections.own.map(({ id, name }) => {
      const key = `${id} ${name}`
      return [key, own.get(key) ?? section(id, name)]
    }))
    showAll.hidden = !sections.isUnreadOnly
    arrange(made, [waiting, starred, ...own.values(), rooms, talks, showAll])
    if (sections.problem) say(sections.problem.message, { isRefusal: true })
    sections.problem = null
  })
  dragBetweenSections(made)
  return made
}

/** A collapsed section still shows its unread conversations and the open one. So does each with "Unread only". */
function section(
  id,
  title,
  { contains = (channel) => sections.of(channel) === id, usualOrder = "name", add, hidesEmpty } = {},
) {
  const order = () => (sections.order === "default" ? usualOrder : sections.order)
  const isListed = (channel) =>
    contains(channel) && !channel.archived_at && (channel.id === route.channelId || !sections.isClosed(channel))
  const listed = () => [...channels.values()].filter(isListed)
  const showsAll = () => !sections.isUnreadOnly && !sections.isCollapsed(id)
  const standsOut = (channel) => channel.id === route.channelId || channel.calls || (channel.unread && !channel.muted)
  const rows = new ChannelRows(
    (channel) => isListed(channel) && (showsAll() || standsOut(channel)),
    (one, other) => orders[order()](one, other),
  )
  const toggle = id !== "unread" && element(
    "button.collapse",
    { type: "button", onclick: () => sections.toggleCollapsed(id) },
    icon("forward"),
    named(title),
  )
  const openOwnMenu = (anchor) => openSectionMenu(anchor, { id, name: title, channels: listed() })
  const more = iconButton("more", phrases.changeSection(title), () => openOwnMenu(more), { "aria-haspopup": "menu" })
  more.classList.add("section-more")
  const made = element(
    "div",
    { "data-section": id },
    element(
      "div.section",
      { "data-line": true },
      element("h2", {}, toggle || element("span", {}, icon("reply"), title)),
      more,
      add,
    ),
    rows.element,
  )
  onContextMenu(made, (anchor, { target }) => {
    const channel = channelOfRow(target)
    if (channel) openRowMenu(anchor, channel)
    else openOwnMenu(anchor)
  })
  const draw = () => {
    if (toggle) toggle.ariaExpanded = String(!sections.isCollapsed(id))
    rows.draw()
    const mayHide = !add && (sections.isUnreadOnly || (hidesEmpty && (showsAll() || !listed().length)))
    made.classList.toggle("vacant", Boolean(mayHide && rows.isEmpty))
  }
  // The list of channels can be long, and mostly depends on neither messages nor the route.
  const isFixed = () => id === "channels" && showsAll()
  watch(counts, made, () => (order() === "activity" || !isFixed()) && draw())
  watch(route, made, () => isFixed() || draw())
  watch(drafts, made, () => rows.refresh())
  watch([presence, people], made, () => rows.refresh((channel) => channel.isDirect))
  watch([channels, sections], made, draw)
  return made
}
