// Words that go with a number, by the rules of a language: English has two forms, Japanese one.

import { lazy } from "./lazy.js"

export function countingIn(language) {
  const rules = lazy(() => new Intl.PluralRules(language))
  const numbers = lazy(() => new Intl.NumberFormat(language))
  /** The form for the number, of `{ one, other }` and whatever else the language knows. */
  const form = (number, forms) => forms[rules().select(number)] ?? forms.other
  /** The same with the number in the place of `#`. */
  const count = (number, forms) => form(number, forms).replace("#", numbers().format(number))
  return { form, count }
}
