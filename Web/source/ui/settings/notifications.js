// The notification settings of the account, for all devices.

import { watch } from "../../state/changes.js"
import { notifySettings } from "../../state/notify-settings.js"
import { phrases } from "../../all-phrases.js"
import { locale } from "../../phrases.js"
import { attempt } from "../messages/actions.js"
import { notLoaded } from "../admin/paged-list.js"
import { select } from "../admin/select.js"
import { element } from "../widgets/element.js"
import { field, form, showFieldError } from "../widgets/form.js"
import { say } from "../widgets/notice.js"
import { pauseControl } from "../notifications/pause.js"
import { route } from "../shell/route.js"
import { timeZone } from "../widgets/times.js"

const levels = { all: phrases.notifyAll, mentions: phrases.notifyMentions, none: phrases.notifyNothing }
const weekdays = new Intl.DateTimeFormat(locale, { weekday: "short" })
const monday = new Date(2024, 0, 1)
const keywordsMax = 50
const keywordBytesMax = 100

let editedForm = null
const hasChanges = () => editedForm?.dataset.changed !== undefined

// Leaving the page saves the form. A request may not outlive a closing tab, so then the browser asks.
watch(route, document.body, () => route.page !== "settings" && hasChanges() && saveOnLeaving())
addEventListener("beforeunload", (event) => hasChanges() && editedForm.isConnected && event.preventDefault())

async function saveOnLeaving() {
  const made = editedForm
  editedForm = null
  const values = Object.fromEntries(new FormData(made))
  const refuse = (reason) => say(phrases.notificationsNotSaved(reason), { isRefusal: true })
  const complaint = complaintAbout(keywordsIn(values.keywords))
  if (complaint) refuse(complaint)
  else await save(values, made).catch((problem) => refuse(problem.message))
}

export function notificationsSection() {
  const place = element("div")
  const load = async () => {
    const isLoaded = (await attempt(notifySettings.fetch())) !== undefined
    if (!isLoaded && !notifySettings.current) place.replaceChildren(element("ul.rows", {}, notLoaded(load)))
  }
  let shown = null
  // Another device's change is shown, unless the user is in the middle of one.
  watch(notifySettings, place, () => {
    const { current } = notifySettings
    const now = current && JSON.stringify([current.level, current.keywords, current.quiet_hours])
    if (now === shown || place.querySelector("form[data-changed], form:focus-within")) return
    shown = now
    place.replaceChildren(settingsForm(current))
  })
  load()
  return element("section.fields.settings", {}, element("h2", {}, phrases.notifications), pauseControl(), place)
}

function settingsForm({ level, keywords = [], quiet_hours: hours }) {
  const words = element("input", { name: "keywords", value: keywords.join(", "), autocomplete: "off", dir: "auto" })
  const times = element(
    "fieldset.choice",
    { disabled: !hours },
    timeField(phrases.from, "from", hours?.from ?? "18:00"),
    timeField(phrases.to, "to", hours?.to ?? "08:00"),
    element(
      "div.choice.days",
      {},
      [1, 2, 3, 4, 5, 6, 7].map((day) => dayChoice(day, hours?.days.includes(day) ?? true)),
    ),
  )
  const isQuiet = element("input", {
    type: "checkbox",
    name: "isQuiet",
    checked: Boolean(hours),
    onchange: () => (times.disabled = !isQuiet.checked),
  })
  const made = form(
    [
      field(phrases.notifyAbout, select(levels, level, { name: "level" })),
      field(phrases.keywords, words, phrases.keywordsHint),
      element("label.check", {}, isQuiet, phrases.quietHours),
      times,
    ],
    element("button.primary", {}, phrases.save),
    save,
  )
  made.addEventListener("input", () => {
    made.dataset.changed = ""
    editedForm = made
  })
  return made
}

async function save({ level, keywords: typed, isQuiet, from, to }, made) {
  const keywords = keywordsIn(typed)
  const complaint = complaintAbout(keywords)
  if (complaint) return showFieldError(made.elements.keywords, complaint)
  const days = new FormData(made).getAll("day").map(Number)
  const quiet_hours = isQuiet ? { from, to, days, time_zone: timeZone() } : null
  await notifySettings.change({ level, keywords, quiet_hours })
  delete made.dataset.changed
  say(phrases.saved)
}

const keywordsIn = (typed) => typed.split(/[,，、]/).map((each) => each.trim()).filter(Boolean)

function complaintAbout(keywords) {
  if (keywords.length > keywordsMax) return phrases.tooManyKeywords(keywordsMax)
  if (keywords.some((each) => new Blob([each]).size > keywordBytesMax)) return phrases.keywordTooLong
  if (keywords.some((each) => !/[\p{L}\p{N}\p{Extended_Pictographic}]/u.test(each))) return phrases.keywordWithoutWord
}

const timeField = (label, name, value) =>
  element("label", {}, label, element("input", { type: "time", name, value, required: true }))

const dayChoice = (day, checked) =>
  element(
    "label",
    {},
    element("input", { type: "checkbox", name: "day", value: day, checked }),
    weekdays.format(new Date(monday).setDate(day)),
  )
