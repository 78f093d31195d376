// Reading and changing the Markdown in a text field.

export const textBytesMax = 16_384
export const bytesOf = (text) => new TextEncoder().encode(text).length
export const isTooLong = (text) => text.length > textBytesMax / 3 && bytesOf(text) > textBytesMax

/** Replaces a range as if the user had typed, so the browser's undo keeps working. */
export function replaceRange(field, from, to, text) {
  field.setSelectionRange(from, to)
  if (from === to && !text) return
  // The command acts on the focused field, and takes seconds for very long texts.
  const isTyped = document.activeElement === field && text.length <= textBytesMax &&
    document.execCommand(text ? "insertText" : "delete", false, text)
  if (isTyped) return
  field.setRangeText(text, from, to, "end")
  field.dispatchEvent(new Event("input"))
}

export const typeInto = (field, text) => replaceRange(field, field.selectionStart, field.selectionEnd, text)

/** The part of `after` between the start and the end that it shares with `before`. */
export function insertedText(before, after) {
  const [old, now] = [[...before], [...after]]
  const sharedMax = Math.min(old.length, now.length)
  let [start, end] = [0, 0]
  while (start < sharedMax && old[start] === now[start]) start += 1
  while (start + end < sharedMax && old.at(-1 - end) === now.at(-1 - end)) end += 1
  return now.slice(start, now.length - end).join("")
}

export const lineStart = (text, at) => text.slice(0, at).lastIndexOf("\n") + 1
export const lineEnd = (text, at) => `${text}\n`.indexOf("\n", at)

/** The offset of the line that opens a code block which is still open at the end of the text, or -1. */
export function openFence(text) {
  let open = null
  for (const match of text.matchAll(/^([ \t>]*)(?:[-*+] |\d+[.)] )?(`{3,}(?!.*`)|~{3,})(.*)$/gm)) {
    const [, prefix, marks, rest] = match
    // A block in a quote ends with the quote.
    if (prefix.includes(">")) continue
    if (!open) open = { marks, at: match.index }
    else if (marks.startsWith(open.marks) && !rest.trim()) open = null
  }
  return open?.at ?? -1
}

export const isInCodeBlock = ({ value, selectionStart }) => openFence(value.slice(0, selectionStart)) >= 0

export function isInCode(field) {
  const line = field.value.slice(lineStart(field.value, field.selectionStart), field.selectionStart)
  return isInCodeBlock(field) || line.split("`").length % 2 === 0
}

export const isUrl = (text) => /^(?:https?:\/\/|mailto:)\S+$/i.test(text)

export function markdownLink(label, url) {
  const encoded = url.replace(/[()\s]/g, (sign) => ({ "(": "%28", ")": "%29" })[sign] ?? encodeURIComponent(sign))
  return `[${label.replace(/(?<!\\)[[\]]/g, "\\$&")}](${encoded})`
}

export const escapeMarkdown = (text) =>
  text.replace(
    /(https?:\/\/\S+)|[*`]|~(?=~)|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|\\(?=[!-/:-@[-`{-~])/gu,
    (sign, url) => url ?? `\\${sign}`,
  )

export const quoted = (text) => text.split(/\r\n?|\n/).map((line) => (line ? `> ${line}` : ">")).join("\n")
