// Whether the user is working in this tab. A window on a second monitor is visible, but nobody reads it.

import { changed } from "./changes.js"

export const attention = {
  get isHere() {
    return !document.hidden && document.hasFocus()
  },

  /** The same, and no dialog lies over the messages. */
  get isReading() {
    return this.isHere && !document.querySelector("dialog[open]")
  },
}

/** The IDs of channels and threads that were marked as unread. An open view must not mark them as read again. */
export const held = new Set()

const tell = () => changed(attention)
addEventListener("focus", tell)
addEventListener("blur", tell)
document.addEventListener("visibilitychange", tell)
document.addEventListener("close", tell, { capture: true })
