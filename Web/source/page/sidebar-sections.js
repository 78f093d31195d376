// The sidebar's lists of conversations: the person's own sections, then the other channels, then people.

import { watch } from "../log/changes.js"
import { channels, counts } from "../log/channel.js"
import { drafts } from "../log/drafts.js"
import { presence } from "../log/people.js"
import { sections } from "../log/sections.js"
import { phrases } from "../phrases.js"
import { ChannelRows } from "./channel-rows.js"
import { arrange, element, iconButton, named } from "./element.js"
import { newChannel, openOrderMenu, openSectionMenu } from "./later.js"
import { openSwitcher } from "./switcher.js"

const { compare } = new Intl.Collator()
const orders = {
  name: (one, other) => compare(one.title, other.title),
  activity: (one, other) =>
    (other.last_message_at ?? "").localeCompare(one.last_message_at ?? "") || orders.name(one, other),
}

export function sidebarSections() {
  const made = element("div")
  const rooms = section(phrases.channels, (channel) => !channel.isDirect && !sections.of(channel), "name", [
    iconButton("sort", phrases.sortSidebar, ({ currentTarget }) => openOrderMenu(currentTarget)),
    iconButton("plus", phrases.newChannel, newChannel),
  ])
  const talks = section(phrases.people, (channel) => channel.isDirect && !sections.of(channel), "activity", [
    iconButton("plus", phrases.newConversation, () => openSwitcher("@")),
  ])
  let own = new Map()
  watch(sections, made, () => {
    own = new Map(sections.own.map((each) => {
      const key = `${each.id} ${each.name}`
      return [key, own.get(key) ?? ownSection(each)]
    }))
    arrange(made, [...own.values(), rooms, talks])
  })
  return made
}

const ownSection = ({ id, name }) =>
  section(named(name), (channel) => sections.of(channel) === id, "name", [
    iconButton("more", phrases.changeSection(name), ({ currentTarget }) => openSectionMenu(currentTarget, id, name)),
  ])

function section(title, admits, usualOrder, buttons) {
  const order = () => sections.order || usualOrder
  const rows = new ChannelRows(
    (channel) => !channel.archived_at && admits(channel),
    (one, other) => orders[order()](one, other),
  )
  const made = element("div", {}, element("div.section", {}, element("h2", {}, title), buttons), rows.element)
  watch(counts, made, () => order() === "activity" && rows.draw())
  watch(drafts, made, () => rows.refresh())
  watch(presence, made, () => rows.refresh((channel) => channel.isDirect))
  watch([channels, sections], made, () => rows.draw())
  return made
}
