// Arranging the sidebar.

import { channels } from "../../state/channel.js"
import { favorites, sections } from "../../state/sections.js"
import { phrases } from "../../all-phrases.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"
import { labelled, openForm } from "../widgets/form-dialog.js"
import { openMenu } from "../widgets/popover.js"

export function openOrderMenu(button) {
  const orders = { default: phrases.orderUsual, name: phrases.orderByName, activity: phrases.orderByActivity }
  const items = Object.entries(orders).map(([order, text]) => ({
    text,
    isChosen: order === sections.order,
    act: () => sections.sortBy(order),
  }))
  openMenu(button, phrases.sortSidebar, items)
}

export function openSectionMenu(button, id, name) {
  openMenu(button, phrases.changeSection(name), [
    { text: phrases.renameSection, act: () => askName(phrases.renameSection, name, (to) => sections.rename(id, to)) },
    sections.own[0].id !== id && { text: phrases.moveUp, act: () => sections.shift(id, -1) },
    sections.own.at(-1).id !== id && { text: phrases.moveDown, act: () => sections.shift(id, 1) },
    { text: phrases.removeSection, isGrave: true, act: () => removeSection(id, name) },
  ])
}

async function removeSection(id, name) {
  const isEmpty = ![...channels.values()].some((channel) => sections.of(channel) === id)
  const question = { title: phrases.removeNamed(name), text: phrases.removeSectionAbout, verb: phrases.remove }
  if (isEmpty || await confirm(question)) sections.remove(id)
}

export function openMoveMenu(button, channel) {
  const homes = [
    { id: favorites, name: phrases.favorites },
    ...sections.own,
    { name: channel.isDirect ? phrases.directMessages : phrases.channels },
  ]
  const intoNew = (name) => sections.put(channel, sections.add(name))
  openMenu(button, phrases.moveToSection, [
    ...homes.map(({ id, name }) => ({
      text: name,
      isChosen: id === sections.of(channel),
      act: () => sections.put(channel, id),
    })),
    { text: phrases.newSection, act: () => askName(phrases.newSection, "", intoNew) },
  ])
}

function askName(title, value, act) {
  const rules = { required: true, pattern: ".*\\S.*", maxlength: 64 }
  const input = element("input", { name: "name", value, autofocus: true, dir: "auto", ...rules })
  openForm(title, labelled(phrases.name, input), phrases.save, ({ name }) => act(name.trim()))
}
