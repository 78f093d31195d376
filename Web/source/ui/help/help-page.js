// @ts-check
// The user guide, one page at a time: `#/help/messages?section=formatting`.

import { watch } from "../../state/changes.js"
import { guidePages } from "../../state/guide-pages.js"
import { phrases } from "../../all-phrases.js"
import { backButton } from "../shell/back-button.js"
import { go, route } from "../shell/route.js"
import { takeWholeWindow } from "../shell/whole-window.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { openMenu } from "../widgets/popover.js"
import { manualView } from "./manual-view.js"

/** @param {string} name */
const pathOf = (name) => (name ? `help/${name}` : "help")

/** It has the layout of Administration, whose style sheet it shares. */
export function helpPage() {
  const here = route.part ?? ""
  if (!guidePages.some(({ name }) => name === here)) return null
  const column = element("div.column", { tabindex: 0 })
  const nav = navigation(here)
  const made = element(
    "main.plain.help-page",
    { "aria-label": phrases.help },
    element("header.head", {}, backButton(), heading(here)),
    element("div.admin-body", {}, nav, column),
  )
  /** @type {string | null} */
  let shown = null
  watch(route, made, () => {
    const { section = "" } = route.query
    if (route.page !== "help" || (route.part ?? "") !== here || section === shown) return
    shown = section
    column.replaceChildren(manualView(`guide/${here || "README"}.md`, section))
  })
  return takeWholeWindow(made, nav)
}

/** @param {string} here */
function navigation(here) {
  const hadFocus = Boolean(document.activeElement?.closest(".help-page nav"))
  const links = guidePages.map((page) =>
    element(
      "a",
      {
        href: `#/${pathOf(page.name)}`,
        "aria-current": page.name === here && "page",
        autofocus: hadFocus && page.name === here,
      },
      icon(page.icon),
      element("span", { lang: "en" }, page.title),
    )
  )
  return element("nav.admin-nav", { "aria-label": phrases.help }, links)
}

/**
 * Where the navigation has no room, the title opens it as a menu.
 * @param {string} here
 */
function heading(here) {
  const items = guidePages.map(({ name, title, icon }) => ({
    text: title,
    icon,
    isChosen: name === here,
    act: () => go(pathOf(name)),
  }))
  const button = element(
    "button.admin-switch",
    { type: "button", "aria-haspopup": "menu", onclick: () => openMenu(button, phrases.help, items) },
    element("span", {}, phrases.help),
    icon("expand"),
  )
  return element("h1", {}, element("span.admin-path", {}, phrases.help), button)
}
