// @ts-check
// The day that the user is reading, at the top of the history. It opens "Go to date".

import { phrases } from "../../phrases.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { onDemand } from "../widgets/on-demand.js"
import { dayName } from "../widgets/times.js"

const openDateMenu = onDemand(() => import("./go-to-date.js"), "openDateMenu")

/** How much of the history the bar covers, in pixels. */
export const dayBarHeight = 28

/** @type {(channel: object, seek: (seq: number) => void) => { element: HTMLElement, show: (time?: string) => void }} */
export function dayBar(channel, seek) {
  const name = element("span")
  const button = element(
    "button",
    {
      type: "button",
      title: phrases.goToDate,
      "aria-haspopup": "menu",
      onclick: () => openDateMenu(button, channel, seek),
    },
    name,
    icon("expand"),
  )
  const made = element("div.day-bar", { hidden: true }, element("div.rule", {}, button))
  /** @param {string} [time] */
  function show(time) {
    made.hidden = !time
    if (time && name.textContent !== dayName(time)) name.textContent = dayName(time)
  }
  return { element: made, show }
}
