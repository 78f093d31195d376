// Shows the beginning of a text file, always as text.

import { addressOfFile } from "../../state/files.js"
import { phrases } from "../../all-phrases.js"
import { codeBlock } from "../text/code-block.js"
import { openDialog } from "../widgets/dialog.js"
import { element } from "../widgets/element.js"
import { download } from "./arriving.js"
import { reasonOf, sizeOf } from "./naming.js"

const bytesMax = 256_000

export async function openTextViewer(file) {
  const note = element("p.quiet", { role: "status" }, sizeOf(file))
  const save = element("button.secondary", { type: "button", onclick: () => download(file) }, phrases.downloadPicture)
  const content = element("div.text", { "aria-busy": "true" })
  openDialog(file.name, () => element("div.text-file", {}, element("div.text-file-head", {}, note, save), content), {
    className: "text-viewer",
  })
  try {
    const isCut = file.size > bytesMax
    content.append(codeBlock(await read(file, isCut), file.name.split(".").at(-1)))
    if (isCut) note.textContent = phrases.showsBeginning(sizeOf({ size: bytesMax }), sizeOf(file))
  } catch (problem) {
    note.textContent = problem.code ? reasonOf(problem) : phrases.notLoaded
  }
  content.ariaBusy = null
}

async function read({ id }, isCut) {
  const headers = isCut ? { range: `bytes=0-${bytesMax - 1}` } : {}
  const response = await fetch(await addressOfFile(id, "saving"), { headers })
  if (!response.ok) throw new Error(`Status ${response.status}`)
  const bytes = new Uint8Array(await response.arrayBuffer()).subarray(0, bytesMax)
  const text = decode(bytes, isCut)
  // deno-lint-ignore no-control-regex -- Build logs contain the colour codes of terminals.
  return text.replace(/\x1b\[[0-9;]{0,32}m/g, "")
}

/** Spreadsheets still save tables in the encoding of their system, and do not say which. */
function decode(bytes, isCut) {
  // As a stream, so that a character that was cut in half is left out.
  const as = (encoding) => new TextDecoder(encoding).decode(bytes, { stream: isCut })
  const marked = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.subarray(0, 2).join()]
  const text = as(marked ?? "utf-8")
  // A few damaged bytes do not make UTF-8 another encoding.
  const beyondASCII = text.replace(/[^\u0080-\uffff]+/g, "")
  if (marked || beyondASCII.replaceAll("\ufffd", "").length * 2 >= beyondASCII.length) return text
  const japanese = as("shift_jis")
  return !japanese.includes("\ufffd") && /[\u3040-\u30ff]|[\u4e00-\u9fff]{2}/.test(japanese)
    ? japanese
    : as("windows-1252")
}
