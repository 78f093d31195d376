// @ts-check
// The theme, the density, the language and the clock.

import { patch } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { chooseLanguage, chosenLanguage, languages, locale } from "../../phrases.js"
import { select } from "../admin/select.js"
import { attempt } from "../messages/actions.js"
import { setTheme, theme } from "../shell/theme.js"
import { controlRow, group, preference, setting } from "./rows.js"

const texts = phrases.settingsTexts

export const displaySection = () =>
  group(
    phrases.settingsParts.appearance,
    setting({
      label: texts.theme,
      hint: texts.onThisDevice,
      control: select({ system: phrases.asSystem, light: phrases.light, dark: phrases.dark }, "", { name: "theme" }),
      read: theme,
      store: setTheme,
    }),
    preference("density", {
      label: texts.density,
      hint: texts.densityAbout,
      control: select({ comfortable: texts.comfortable, compact: texts.compact }, "", { name: "density" }),
    }),
  )

/** @param {"h12" | "h23"} hourCycle */
const example = (hourCycle) =>
  new Date(2024, 0, 1, 14, 30).toLocaleTimeString(locale, { timeStyle: "short", hourCycle })

export function languageSection() {
  const language = select({ "": phrases.asBrowser, ...languages }, chosenLanguage(), {
    name: "language",
    // This browser keeps it, and the account learns it for mails. Choosing it reloads the client.
    async onchange() {
      await attempt(patch("/v1/users/me/settings", { language: language.value }))
      chooseLanguage(language.value)
    },
  })
  const clocks = { auto: texts.clockAuto, 12: texts.clock12(example("h12")), 24: texts.clock24(example("h23")) }
  const clock = select(clocks, "", { name: "clock" })
  clock.prepend(clock.lastChild) // An object lists its numeric keys first.
  return group(
    texts.languageAndTime,
    controlRow({ label: phrases.language, control: language }),
    preference("clock", { label: texts.clock, control: clock }),
  )
}
