// Turns the server's field errors, which are English fragments for programmers, into sentences in the user's language.

import { phrases } from "../phrases.js"

const texts = phrases.fieldErrors

const sentences = [
  [/^is required$/, () => texts.required],
  [/^must have (?:(\d+) to|at most) (\d+) (characters|bytes)$/, length],
  [/^must be from (\d+) to (\d+)$/, (_, min, max) => texts.range(Number(min), Number(max))],
  [/^must contain only the letters a to z/, () => texts.usernameLetters],
  [/^must start with a letter or digit$/, () => texts.usernameStart],
  [/^is not your password$/, () => texts.wrongPassword],
  [/^is wrong, or the user ?name is unknown$/, () => phrases.refusals.invalid_credentials],
  [/^is (a )?reserved/, () => texts.reserved],
  [/^must not contain (control|invisible) characters$/, () => texts.invisible],
  [/^must not start or end with whitespace$/, () => texts.outerSpace],
  [/^must not be blank/, () => texts.blank],
  [/^must be an email address/, () => texts.email],
  [/^must (be a URL|start with http)/, () => texts.url],
  [/^must (contain at least one|be an array with at least one|have from 1 to \d+ channel)/, () => texts.chooseOne],
  [/^must contain only origins/, () => texts.origins],
  [/^must be in the future$/, () => texts.future],
  [/^must be (?:in the future, by )?at most (\d+) days/, (_, days) => texts.withinDays(Number(days))],
  [/^must be a list of at most (\d+) different channel/, (_, max) => texts.tooManyChannels(Number(max))],
  [/^must contain only public channels/, () => texts.publicChannels],
]

function length(field, min, max, unit) {
  if (field === "text") return phrases.tooLong
  if (unit === "bytes" && !field.endsWith("password")) return texts.tooManyBytes(Number(max))
  return min > 1 ? texts.length(Number(min), Number(max)) : texts.tooLong(Number(max))
}

/** An error without a translation keeps the server's words. */
export function describeFieldError({ field, detail }) {
  for (const [pattern, sentence] of sentences) {
    const match = pattern.exec(detail)
    if (match) return sentence(field, ...match.slice(1))
  }
  if (/^[A-Z]/.test(detail)) return detail // It is a sentence already.
  const text = `${field.replaceAll("_", " ").replace(/\burl\b/, "URL")} ${detail}`.trim().replace(/\.?$/, ".")
  return text[0].toUpperCase() + text.slice(1)
}
