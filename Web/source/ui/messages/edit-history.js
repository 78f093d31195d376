// Every text that a message has had, oldest first, as it was typed.

import { phrases } from "../../all-phrases.js"
import { pagedList } from "../admin/paged-list.js"
import { openDialog } from "../widgets/dialog.js"
import { element } from "../widgets/element.js"
import { exactTime } from "../widgets/times.js"

export function openEditHistory({ id }) {
  const list = pagedList(`/v1/messages/${id}/history`, { kind: "ol.rows", row, empty: phrases.deletedMessage })
  openDialog(phrases.editHistory, () => list)
}

const row = ({ text, edited_at }) =>
  element(
    "li",
    {},
    element(
      "div.what",
      {},
      element("p.quiet", {}, element("time", { datetime: edited_at }, exactTime(edited_at))),
      element("div.words", { dir: "auto" }, text),
    ),
  )
