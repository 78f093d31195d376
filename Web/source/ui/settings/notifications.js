// The notification settings of the account, for all devices.

import { watch } from "../../state/changes.js"
import { notifySettings } from "../../state/notify-settings.js"
import { phrases } from "../../all-phrases.js"
import { locale } from "../../phrases.js"
import { attempt } from "../messages/actions.js"
import { notLoaded } from "../admin/paged-list.js"
import { select } from "../admin/select.js"
import { element } from "../widgets/element.js"
import { pauseControl } from "../notifications/pause.js"
import { clockTime, timeZone } from "../widgets/times.js"
import { actionRow, group, setting, toggle } from "./rows.js"

const texts = phrases.settingsTexts
const levels = { all: phrases.notifyAll, mentions: phrases.notifyMentions, none: phrases.notifyNothing }
const weekdays = new Intl.DateTimeFormat(locale, { weekday: "short" })
const monday = new Date(2024, 0, 1)
const usualHours = { from: "18:00", to: "08:00", days: [1, 2, 3, 4, 5, 6, 7] }
const keywordsMax = 50
const keywordBytesMax = 100

/** A row for one field of the account's notification settings. */
export const notifySetting = (name, parts) =>
  setting({
    source: notifySettings,
    read: () => notifySettings.current?.[name],
    store: (value) => notifySettings.change({ [name]: value }),
    ...parts,
  })

export function notificationsSection() {
  const section = group(phrases.notifications)
  const list = section.lastChild
  const load = async () => {
    const isLoaded = (await attempt(notifySettings.fetch())) !== undefined
    if (!isLoaded && !notifySettings.current) list.replaceChildren(notLoaded(load))
  }
  watch(notifySettings, list, () => {
    if (notifySettings.current && !list.querySelector("select")) list.replaceChildren(...rows())
  })
  load()
  return section
}

const rows = () => [
  notifySetting("level", { label: phrases.notifyAbout, control: select(levels, "", { name: "level" }) }),
  notifySetting("keywords", {
    label: phrases.keywords,
    hint: phrases.keywordsHint,
    control: element("input", { name: "keywords", autocomplete: "off", dir: "auto", enterkeyhint: "done" }),
    read: () => (notifySettings.current.keywords ?? []).join(", "),
    store: (typed) => notifySettings.change({ keywords: keywordsIn(typed) }),
  }),
  actionRow(texts.pause, texts.pauseAbout, pauseControl()),
  notifySetting("quiet_hours", {
    label: phrases.quietHours,
    hint: texts.quietHoursAbout,
    control: toggle("isQuiet"),
    read: () => Boolean(notifySettings.current.quiet_hours),
    store: (isOn) => storeHours(isOn && usualHours),
  }),
  scheduleRow(),
]

const storeHours = (hours) => notifySettings.change({ quiet_hours: hours ? { ...hours, time_zone: timeZone() } : null })

function keywordsIn(typed) {
  const keywords = typed.split(/[,，、]/).map((each) => each.trim()).filter(Boolean)
  if (keywords.length > keywordsMax) throw new Error(phrases.tooManyKeywords(keywordsMax))
  if (keywords.some((each) => new Blob([each]).size > keywordBytesMax)) throw new Error(phrases.keywordTooLong)
  if (keywords.some((each) => !/[\p{L}\p{N}\p{Extended_Pictographic}]/u.test(each))) {
    throw new Error(phrases.keywordWithoutWord)
  }
  return keywords
}

/** A field for times would ignore the user's choice of clock. */
function offerTimes(control, chosen) {
  const halfHours = Array.from({ length: 48 }, (_, index) => new Date(index * 1_800_000).toISOString().slice(11, 16))
  const option = (value) => element("option", { value, selected: value === chosen }, clockTime(`2024-01-01T${value}`))
  control.replaceChildren(...[...new Set([...halfHours, chosen])].sort().map(option))
}

/** The times and the days are one control, whose value is their JSON. */
function scheduleRow() {
  const [from, to] = ["from", "to"].map((name) => element("select", { name }))
  const days = usualHours.days.map((value) => element("input", { type: "checkbox", name: "day", value }))
  const control = element(
    "fieldset.schedule",
    { "aria-label": phrases.quietHours },
    element("label", {}, phrases.from, from),
    element("label", {}, phrases.to, to),
    element(
      "div.weekdays",
      {},
      days.map((box) => element("label.filter", {}, box, weekdays.format(new Date(monday).setDate(box.value)))),
    ),
  )
  for (const each of [from, to]) offerTimes(each, usualHours[each.name])
  Object.defineProperty(control, "value", {
    get: () =>
      JSON.stringify({ from: from.value, to: to.value, days: usualHours.days.filter((day) => days[day - 1].checked) }),
    set(json) {
      const hours = JSON.parse(json)
      offerTimes(from, hours.from)
      offerTimes(to, hours.to)
      for (const box of days) box.checked = hours.days.includes(Number(box.value))
    },
  })
  const row = notifySetting("quiet_hours", {
    label: phrases.quietHours,
    control,
    read() {
      const { from, to, days } = notifySettings.current.quiet_hours ?? usualHours
      return JSON.stringify({ from, to, days })
    },
    store(json) {
      const hours = JSON.parse(json)
      if (!hours.days.length) throw new Error(phrases.fieldErrors.chooseOne)
      return storeHours(hours)
    },
  })
  row.firstChild.remove() // The switch above is its label.
  watch(notifySettings, row, () => (row.hidden = !notifySettings.current.quiet_hours))
  return row
}
