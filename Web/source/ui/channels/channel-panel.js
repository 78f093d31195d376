// @ts-check
// Everything about a channel in one panel: topic and bookmarks, members, pins, files, integrations and settings.

import { watch } from "../../state/changes.js"
import { channels } from "../../state/channel.js"
import { people } from "../../state/people.js"
import { channelPermissions } from "../../state/rights.js"
import { phrases } from "../../all-phrases.js"
import { filesPart } from "../files/channel-files.js"
import { incomingSection } from "../hooks/incoming.js"
import { outgoingSection } from "../hooks/outgoing.js"
import { attempt } from "../messages/actions.js"
import { channelLabel } from "../people/signed.js"
import { openDialog } from "../widgets/dialog.js"
import { element, iconButton } from "../widgets/element.js"
import { aboutPart } from "./channel-about.js"
import { settingsPart } from "./channel-settings.js"
import { channelSign } from "./channel-sign.js"
import { deletingPart } from "./deleting.js"
import { membersPart } from "./members.js"
import { pinsPart } from "./pins.js"

/** @param {any} channel */
export const openMembers = (channel) => openChannelPanel(channel, "members")

/** @param {any} channel */
export function openChannelPanel(channel, first = "about") {
  if (document.querySelector("dialog.channel-panel[open]")) return // A second click while this module was loading.
  const close = () => dialog.close()
  /** @type {Record<string, [string, () => HTMLElement]>} */
  const parts = {
    about: [phrases.panelAbout, () => aboutPart(channel, close)],
    members: [phrases.members, () => membersPart(channel)],
    pins: [phrases.panelPins, () => pinsPart(channel, close)],
    files: [phrases.files, () => filesPart(channel, close)],
    integrations: [
      phrases.panelIntegrations,
      () => element("div", {}, incomingSection(channel.id), outgoingSection(channel.id)),
    ],
    settings: [phrases.settings, () => element("div", {}, settingsPart(channel, close), deletingPart(channel, close))],
  }
  const tabs = element("div.panel-tabs", {
    role: "tablist",
    "aria-label": phrases.channelDetails,
    onkeydown: moveInTabs,
  })
  const body = element("div.panel-body", { role: "tabpanel", id: "channel-panel-body", tabindex: 0 })
  // A part that was left stays in the panel, with what was typed there.
  /** @type {Map<string, HTMLElement>} */
  const made = new Map()

  /** @param {string} name */
  function show(name) {
    if (!made.has(name)) made.set(name, body.appendChild(element(`div.part-${name}`, {}, parts[name][1]())))
    for (const [each, part] of made) part.hidden = each !== name
    for (const tab of tabs.children) {
      const isChosen = tab.dataset.part === name
      Object.assign(tab, { ariaSelected: String(isChosen), tabIndex: isChosen ? 0 : -1 })
      if (isChosen) tab.scrollIntoView({ inline: "center", block: "nearest" })
    }
    body.ariaLabel = parts[name][0]
  }

  /** @param {string[]} names */
  const addTabs = (names) =>
    tabs.append(...names.map((name) =>
      element("button", {
        type: "button",
        role: "tab",
        "aria-selected": "false",
        "aria-controls": body.id,
        tabindex: -1,
        "data-part": name,
        onclick: () => show(name),
      }, parts[name][0])
    ))

  addTabs(channel.isDirect ? ["about", "pins", "files"] : ["about", "members", "pins", "files"])
  show(first)
  const title = element("h2")
  watch([channel, people], title, () => {
    title.replaceChildren(channelSign(channel), element("span.channel-name", {}, channelLabel(channel)))
  })
  const head = element("header", {}, title, iconButton("close", phrases.close, close))
  // A person's card opens above the panel. Any other link leads away from it.
  /** @param {HashChangeEvent} event */
  const onhashchange = ({ oldURL, newURL }) => [oldURL, newURL].some((url) => url.includes("#/people/")) || close()
  addEventListener("hashchange", onhashchange)
  const dialog = openDialog(channel.sign, () => [head, tabs, body], { className: "channel-panel", hasHead: false })
  dialog.addEventListener("close", () => removeEventListener("hashchange", onhashchange))
  if (document.activeElement === dialog) tabs.querySelector("[aria-selected=true]").focus()
  if (channel.isDirect) return
  // It was deleted, or the user was removed from it.
  if (channels.has(channel.id)) watch(channels, dialog, () => channels.has(channel.id) || close())
  attempt(channelPermissions(channel)).then((permissions) => {
    if (permissions?.can_manage) addTabs(["integrations", "settings"])
  })
}

/** @param {any} event */
function moveInTabs(event) {
  const { currentTarget: list, target, key } = event
  const tabs = [...list.children]
  const step = list.matches(":dir(rtl)") ? -1 : 1
  const here = tabs.indexOf(target)
  /** @type {Record<string, number>} */
  const targets = { ArrowRight: here + step, ArrowLeft: here - step, Home: 0, End: -1 }
  if (!(key in targets)) return
  event.preventDefault()
  const next = tabs.at(targets[key] % tabs.length)
  next.click()
  next.focus()
}
