// What the page says, in the language that was chosen here or that the browser prefers. A phrase that a language lacks is
// English. The English phrases that only views loaded on demand use are in `all-phrases.js`.

import english from "../languages/en.js"
import { reloadPage } from "./state/nodes.js"

const place = "roost.language"
const fallback = "en"

/** By code, each in its own words. A language is a module in `languages/` and a line here. */
export const languages = { en: "English", de: "Deutsch", ja: "日本語" }

/** The code of the chosen language, or "" for the browser's. */
export const chosenLanguage = () => localStorage.getItem(place) ?? ""

export function chooseLanguage(code) {
  if (code) localStorage.setItem(place, code)
  else localStorage.removeItem(place)
  reloadPage()
}

const codeOf = (tag) => tag.split("-")[0]
const preferred = [chosenLanguage(), ...navigator.languages].map(codeOf)
const language = preferred.find((code) => code in languages) ?? fallback

/** For `Intl`: the browser says more than the language, such as `de-AT`. */
export const locale = navigator.languages.find((tag) => codeOf(tag) === language) ?? language

export const isEnglish = language === fallback

const own = language === fallback ? null : await import(`../languages/${language}.js`).catch(() => null)
export const phrases = { ...english, ...own?.default }

const numbers = new Intl.NumberFormat(locale)
export const numeral = (number) => numbers.format(number)

document.documentElement.lang = language
