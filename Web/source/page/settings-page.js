// What a person sets for all devices: notifications, quiet hours, and the devices themselves.

import { get, patch, remove } from "../log/rest.js"
import { chooseLanguage, chosenLanguage, languages, locale, phrases } from "../phrases.js"
import { attempt } from "./actions.js"
import { pagedList } from "./admin/paged-list.js"
import { select } from "./admin/select.js"
import { botsSection } from "./bots.js"
import { element, iconButton, named } from "./element.js"
import { passwordForm } from "./password.js"
import { go } from "./route.js"
import { briefTime, dateOf, timeZone } from "./times.js"

const levels = { mentions: phrases.notifyMentions, none: phrases.notifyNothing }
const weekdays = new Intl.DateTimeFormat(locale, { weekday: "short" })
const monday = new Date(2024, 0, 1)

export function settingsPage() {
  const notifications = element("section")
  attempt(get("/v1/users/me/settings")).then((settings) => settings && notifications.append(form(settings)))
  return element(
    "main.plain",
    { "aria-label": phrases.settings },
    element(
      "header.head",
      {},
      iconButton("back", phrases.back, () => go(""), { class: "icon-button back" }),
      element("h1", {}, phrases.settings),
    ),
    element("div.column", {}, notifications, language(), passwordForm(), botsSection(), devices()),
  )
}

function form(settings) {
  const { level, quiet_hours: hours } = settings.notifications
  const save = (event) => {
    event.preventDefault()
    const fields = new FormData(event.target)
    const quiet = fields.has("isQuiet") && {
      from: fields.get("from"),
      to: fields.get("to"),
      days: fields.getAll("day").map(Number),
      time_zone: timeZone(),
    }
    const notifications = { level: fields.get("level"), quiet_hours: quiet || null }
    attempt(patch("/v1/users/me/settings", { notifications }), phrases.saved)
  }
  const times = element(
    "fieldset.choice",
    { disabled: !hours },
    element("label", {}, phrases.from, element("input", { type: "time", name: "from", value: hours?.from ?? "18:00" })),
    element("label", {}, phrases.to, element("input", { type: "time", name: "to", value: hours?.to ?? "08:00" })),
    element(
      "div.choice.days",
      {},
      [1, 2, 3, 4, 5, 6, 7].map((day) => dayChoice(day, hours?.days.includes(day) ?? true)),
    ),
  )
  return element(
    "form.fields.settings",
    { onsubmit: save },
    element("h2", {}, phrases.notifications),
    element("label", {}, phrases.notifyAbout, select(levels, level === "all" ? "mentions" : level, { name: "level" })),
    element(
      "label.check",
      {},
      element("input", {
        type: "checkbox",
        name: "isQuiet",
        checked: Boolean(hours),
        onchange: ({ target }) => (times.disabled = !target.checked),
      }),
      phrases.quietHours,
    ),
    times,
    element("button.primary", {}, phrases.save),
  )
}

const dayChoice = (day, checked) =>
  element(
    "label",
    {},
    element("input", { type: "checkbox", name: "day", value: day, checked }),
    weekdays.format(new Date(monday).setDate(day)),
  )

/** Only this browser keeps it. The page is loaded again, since its words are everywhere. */
const language = () =>
  element(
    "section.fields.settings",
    {},
    element("h2", {}, phrases.language),
    select({ "": phrases.asBrowser, ...languages }, chosenLanguage(), {
      "aria-label": phrases.language,
      name: "language",
      onchange: ({ target }) => chooseLanguage(target.value),
    }),
  )

function devices() {
  const list = pagedList("/auth/sessions", { row: (session) => row(session, list), empty: "" })
  const endOthers = async () => {
    if ((await attempt(remove("/auth/sessions"), phrases.signedOutElsewhere)) !== undefined) list.reload()
  }
  return element(
    "section.devices",
    {},
    element("h2", {}, phrases.whereSignedIn),
    list,
    element("button.secondary", { type: "button", onclick: endOthers }, phrases.signOutElsewhere),
  )
}

function row({ id, user_agent, address, created_at, last_used_at, current }, list) {
  const end = async () => {
    if ((await attempt(remove(`/auth/sessions/${id}`))) !== undefined) list.reload()
  }
  return element(
    "li",
    {},
    element(
      "div.what",
      { title: user_agent },
      element("strong", {}, named(deviceOf(user_agent ?? ""))),
      current && element("span.quiet", {}, ` · ${phrases.thisDevice}`),
      element(
        "p.quiet",
        {},
        [
          address ?? phrases.unknownAddress,
          phrases.since(dateOf(created_at)),
          phrases.lastUsed(briefTime(last_used_at)),
        ].join(" · "),
      ),
    ),
    !current && element("button.secondary", { type: "button", onclick: end }, phrases.signOut),
  )
}

const browsers = { Firefox: "Firefox", Edg: "Edge", Chrome: "Chrome", Safari: "Safari" }
const systems = {
  Android: "Android",
  iPhone: "iPhone",
  iPad: "iPad",
  Windows: "Windows",
  "Mac OS": "macOS",
  Linux: "Linux",
}

/** "Firefox on Linux"; what is no browser is shown by the beginning of its own name. */
function deviceOf(userAgent) {
  const first = (names) => names[Object.keys(names).find((name) => userAgent.includes(name))]
  const browser = first(browsers)
  if (!browser) return userAgent.slice(0, 40) || phrases.unknownDevice
  return first(systems) ? phrases.browserOn(browser, first(systems)) : browser
}
