// @ts-check
// Going to the first message of a day.

import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "./actions.js"
import { element } from "../widgets/element.js"
import { field } from "../widgets/form.js"
import { openForm } from "../widgets/form-dialog.js"
import { openMenu } from "../widgets/popover.js"
import { go } from "../shell/route.js"
import { dayName, dayOf } from "../widgets/times.js"

/** @typedef {{ id: string, created_at: string }} Dated */

/** @type {(anchor: Element, channel: Dated, seek: (seq: number) => void) => void} */
export function openDateMenu(anchor, channel, seek) {
  /** @type {(text: string, day?: string) => object} */
  const item = (text, day) => ({ text, act: () => attempt(firstFrom(channel, day).then(seek)) })
  /** @param {number} days */
  const ago = (days) => new Date().setDate(new Date().getDate() - days)
  openMenu(anchor, phrases.goToDate, [
    item(dayName(ago(0)), dayOf(ago(0))),
    item(dayName(ago(1)), dayOf(ago(1))),
    item(phrases.weekAgo, dayOf(ago(7))),
    item(phrases.monthAgo, dayOf(ago(30))),
    item(phrases.firstMessage),
    "-",
    { text: phrases.chooseDate, act: () => askDate(channel, seek) },
  ])
}

/**
 * @param {Dated} channel
 * @param {(seq: number) => void} seek
 */
export function askDate(channel, seek = (seq) => go(`c/${channel.id}/${seq}`)) {
  // An imported history may be older than its channel, so there is no earliest day.
  const day = element("input", { type: "date", name: "day", required: true, autofocus: true, max: dayOf(Date.now()) })
  /** @param {{ day: string }} values */
  const look = async ({ day }) => seek(await firstFrom(channel, day))
  openForm(phrases.goToDate, field(phrases.day, day), phrases.open, look)
}

/**
 * The seq of the first message from the midnight of the user's own clock on.
 * @type {(channel: Dated, day?: string) => Promise<number>}
 */
async function firstFrom({ id }, day) {
  const start = day ? { at: new Date(`${day}T00:00`).toISOString() } : { after: 0 }
  const { items } = await get("/v1/messages", { channel_id: id, ...start, replies: false, limit: 1 })
  if (!items.length) throw new Error(phrases.noMessageSince)
  return items[0].seq
}
