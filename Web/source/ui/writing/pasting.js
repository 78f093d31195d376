// Turns pasted links, rich text and spreadsheet ranges into Markdown.

import { phrases } from "../../phrases.js"
import { say } from "../widgets/notice.js"
import { isInCode, isUrl, markdownLink, replaceRange, typeInto } from "./text.js"

const htmlLengthMax = 2_000_000

/** `hold(promise, act)` delays the user's next keys until the converter has loaded. */
export function paste(event, field, hold) {
  const { files, types } = event.clipboardData
  const text = event.clipboardData.getData("text/plain").replace(/\r\n?/g, "\n")
  const html = event.clipboardData.getData("text/html")
  if (!text || isInCode(field) || types.includes("vscode-editor-data")) return
  if (isUrl(text.trim())) return linkSelection(event, field, text.trim())
  // A spreadsheet may offer only tab-separated text and a picture of the range.
  const isRange = !html && files.length > 0 && text.includes("\t")
  if (!isRange && (!html || html.length > htmlLengthMax)) return

  // The plain text goes in first, so Undo returns to it.
  event.preventDefault()
  const from = field.selectionStart
  typeInto(field, text)
  const converter = import("./clipboard-markdown.js").catch(() => say(phrases.pastedAsText))
  hold(converter, (module) => {
    const to = from + text.length
    const converted = isRange ? module?.fromTabSeparated(text) : module?.fromHtml(html)
    if (!converted || field.value.slice(from, to) !== text) return
    const { markdown, isBlock } = converted
    const [before, after] = [field.value.slice(0, from), field.value.slice(to)]
    const start = !isBlock ? text.match(/^ */)[0] : !before || before.endsWith("\n") ? "" : "\n"
    const end = !isBlock ? text.slice(text.trimEnd().length) : after.startsWith("\n\n") ? "" : "\n\n"
    replaceRange(field, from, to, start + markdown + end)
  })
}

/** A URL that is pasted over words becomes their link. */
function linkSelection(event, field, url) {
  const { value, selectionStart, selectionEnd } = field
  const words = value.slice(selectionStart, selectionEnd).trim()
  const from = value.indexOf(words, selectionStart)
  if (
    !words || /\n|:\/\/|\]\(/.test(words) || /(?:\]\(|:\/\/)\S*$/.test(value.slice(Math.max(0, from - 2_000), from))
  ) return
  event.preventDefault()
  replaceRange(field, from, from + words.length, markdownLink(words, url))
}
