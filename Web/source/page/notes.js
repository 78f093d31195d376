// Below a conversation: the commands that the user sent there, and the messages that only they see.

import { commands } from "../log/commands.js"
import { me, people } from "../log/people.js"
import { phrases } from "../phrases.js"
import { appBlocks, holdBlockFocus } from "./app-hooks.js"
import { appLayout } from "./app-layout.js"
import { faceOf } from "./avatar.js"
import { arrange, element } from "./element.js"
import { readOut } from "./notice.js"
import { plainText, richText } from "./rich-text.js"
import { signed } from "./signed.js"

/** Only changed notes are redrawn, so the others keep their controls. */
export function drawNotes(container, notes) {
  const rows = [...container.children]
  const hadFocus = container.contains(document.activeElement)
  const refocusBlocks = holdBlockFocus()
  arrange(
    container,
    notes.map((note) => {
      const old = rows.find((row) =>
        row.note === note || (note.ephemeral_id && row.note.ephemeral_id === note.ephemeral_id)
      )
      return old?.note === note ? old : Object.assign(noteRow(note, old), { note })
    }),
  )
  const last = container.lastElementChild
  if (container.isConnected && last && !rows.includes(last) && last.note.user_id !== me.id) {
    readOut(`${last.ariaLabel}: ${last.note.parsed ? plainText(last.note) : last.note.text}`)
  }
  if (!hadFocus || container.contains(document.activeElement) || refocusBlocks()) return
  container.closest(".scroller").focus({ preventScroll: true })
}

function noteRow(note, old) {
  const author = people.get(note.user_id)
  const asText =
    () => (note.parsed ? appLayout(note) ?? richText(note) : element("div.text", { dir: "auto" }, note.text))
  return element(
    "article.message.note",
    { "aria-label": `${author.display_name}, ${phrases.onlyYou}` },
    element("span.author", {}, signed(author)),
    faceOf(author),
    element(
      "div.body",
      {},
      note.blocks ? appBlocks(note, old, asText) : asText(),
      note.refusal && element("p.refusal", { role: "alert" }, note.refusal),
      element(
        "p.marks",
        {},
        phrases.onlyYou,
        element("button.link", { type: "button", onclick: () => commands.discard(note) }, phrases.discard),
      ),
    ),
  )
}
