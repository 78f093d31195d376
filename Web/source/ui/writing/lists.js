// A new line in a list starts the next item, and one in an empty item ends the list.

import { isInCodeBlock, lineStart, replaceRange } from "./text.js"

const item = /^( *)(?:([-*+])|(\d{1,9})([.)])) (.*)$/
const doubledMark = /^ *(?:[-*+]|\d+[.)]) ( *(?:[-*+]|\d+[.)]))$/

/** Takes a `beforeinput` event, and returns whether it has made the change itself. */
export function continueList(field, { inputType, data }) {
  const isBreak = inputType === "insertLineBreak"
  const { value, selectionStart: at, selectionEnd } = field
  if (!(isBreak || (inputType === "insertText" && data === " ")) || at !== selectionEnd) return false
  const start = lineStart(value, at)
  const line = value.slice(start, at)
  const [, indent, bullet, number, dot, words] = line.match(item) ?? []
  if (words === undefined || isInCodeBlock(field)) return false
  if (!isBreak) {
    // Some people type the next mark from habit.
    const [, mark] = line.match(doubledMark) ?? []
    if (!mark || start === 0) return false
    replaceRange(field, start, at, `${mark} `)
  } else if (words) replaceRange(field, at, at, `\n${indent}${bullet ?? `${Number(number) + 1}${dot}`} `)
  else if (at === value.length || value[at] === "\n") replaceRange(field, start, at, "\n")
  else return false
  return true
}
