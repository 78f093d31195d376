// The list of keyboard shortcuts, which Ctrl+/ shows.

import { phrases } from "../../all-phrases.js"
import { openDialog } from "../widgets/dialog.js"
import { element } from "../widgets/element.js"

const keyMap = [
  ["Ctrl K", phrases.keyJump],
  ["Alt ↓  Alt ↑", phrases.keyStep],
  ["Alt Shift ↓", phrases.keyUnread],
  ["F6", phrases.keyPart],
  ["Ctrl /", phrases.keyList],
  ["↑", phrases.keyEditLast],
  ["Esc", phrases.keyEscape],
  ["J  K", phrases.keyListStep],
  ["R  O  E", phrases.keyListActions],
  ["↑ ↓", phrases.keyMessages],
  ["R  T  E", phrases.keyMessage],
  ["1  2  3", phrases.keyQuickReaction],
  ["Q  F  S  U", phrases.keyMessageMenu],
  ["L  P  Delete", phrases.keyMessageMore],
]

export function openKeyMap() {
  openDialog(
    phrases.keys,
    () =>
      element(
        "dl.keys",
        {},
        keyMap.flatMap(([keys, what]) => [
          element(
            "dt",
            {},
            ...keys.split("  ").map((each) => element("kbd", {}, each)),
          ),
          element("dd", {}, what),
        ]),
      ),
  )
}
