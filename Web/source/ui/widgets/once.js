// What is shown only once, and text that can be copied.

import { phrases } from "../../all-phrases.js"
import { copyText } from "./clipboard.js"
import { askOnEscape } from "./confirm.js"
import { openDialog } from "./dialog.js"
import { element } from "./element.js"

/** An address, a secret or a token that the server tells this once. `more` follows it. */
export function showOnce(title, value, ...more) {
  const shown = new AbortController()
  const dialog = openDialog(title, () =>
    element(
      "div.fields",
      {},
      copyable(value, { autofocus: true }),
      element("p.quiet", {}, phrases.shownOnce),
      ...more,
    ), { staysOpen: true, onclose: () => shown.abort() })
  let isCopied = false
  dialog.addEventListener("copy", () => (isCopied = true))
  dialog.addEventListener("click", ({ target }) => (isCopied ||= Boolean(target.closest(".copyable button"))))
  const question = { title: phrases.closeUncopied, text: phrases.shownOnce, verb: phrases.close }
  askOnEscape(dialog, () => !isCopied && question)
  // A secret must not stay on the screen over another page.
  const { hash } = location
  addEventListener("hashchange", () => location.hash !== hash && dialog.close(), { signal: shown.signal })
  return dialog
}

/** A text with a button that copies it. It says so itself: a notice would lie below the dialog. */
export function copyable(text, properties = {}) {
  const copy = async () => {
    const isCopied = await copyText(text)
    if (!isCopied) getSelection().selectAllChildren(code)
    button.textContent = isCopied ? phrases.copied : phrases.selected
  }
  const code = element("code", { dir: "ltr" }, text)
  const button = element("button.secondary", { type: "button", onclick: copy, ...properties }, phrases.copy)
  return element("div.copyable", {}, code, element("span", { role: "status" }, button))
}
