// Shows a message as it will look, and help on the syntax.

import { people } from "../../state/people.js"
import { post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { openDialog } from "../widgets/dialog.js"
import { element } from "../widgets/element.js"
import { keysText } from "../widgets/key-names.js"
import { richText } from "../text/rich-text.js"
import { formats, shortcutOf } from "./formats.js"
import { isTooLong } from "./text.js"
import { enterSends } from "./writing.js"

/** The server parses the text, so the preview cannot differ from the message. */
export async function drawPreview(pane, channel_id, text) {
  const hint = (words) => element("p.quiet", {}, words)
  const parse = async () => {
    const message = await post("/v1/markdown", { channel_id, text })
    await people.know(message.parsed.mentions)
    return richText({ channel_id, ...message })
  }
  pane.wanted = text
  const shown = !text || isTooLong(text)
    ? hint(phrases.nothingToPreview)
    : await parse().catch((problem) => hint(problem.message))
  if (pane.wanted === text) pane.replaceChildren(shown)
}

export function openFormattingHelp() {
  const samples = ["**…**", "*…*", "~~…~~", "[…](https://…)", "- …", "1. …", "> …", "`…`", "```\n…\n```"]
  const row = (label, sample, keys) =>
    element(
      "tr",
      {},
      element("th", { scope: "row" }, label),
      element("td", {}, sample && element("code", {}, sample)),
      element("td", {}, keys && element("kbd", {}, keys)),
    )
  openDialog(phrases.formattingHelp, () =>
    element(
      "table.formatting-help",
      { tabindex: 0 },
      element(
        "tbody",
        {},
        formats.map((format, index) => row(format.label, samples[index], shortcutOf(format))),
        row(phrases.formatHeading, "## …"),
        row(phrases.formatTable, "| … | … |\n| --- | --- |"),
        row(phrases.formatLiteral, "\\*"),
        row(phrases.newLine, "", enterSends() ? keysText("Shift Enter") : "Enter"),
        row(enterSends() ? phrases.sendFromCodeBlock : phrases.send, "", shortcutOf({ keys: "Enter" })),
      ),
    ))
}
