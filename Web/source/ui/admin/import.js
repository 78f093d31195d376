// @ts-check
// The way to an import, which runs on the command line.

import { me } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"
import { manualLink } from "./manual.js"
import { commandBlock } from "./setting-advice.js"

export function importPart() {
  const { title, about } = phrases.importHint
  const command = [
    "roost ctl import slack export.zip",
    "--dry-run",
    `--server ${location.origin}`,
    `--user ${me.username}`,
  ].join(" \\\n  ")
  return element(
    "section.fields.admin-card.import-hint",
    {},
    element("h2", {}, title),
    element("p", {}, about),
    commandBlock(command),
    manualLink("import"),
  )
}
