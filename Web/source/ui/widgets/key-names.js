// @ts-check
// Writes shortcuts as the user's keyboard labels them.

import { phrases } from "../../phrases.js"
import { isMac } from "./keys.js"

/** @type {Record<string, string>} */
const names = {
  ...phrases.keyNames,
  Control: phrases.keyNames.Ctrl,
  ...(isMac && { Ctrl: "⌘", Alt: "⌥", Control: "⌃" }),
}

/**
 * "Ctrl K" is "⌘ K" on a Mac. "Control" is the Ctrl key there too.
 * @param {string} keys
 */
export const keysText = (keys) => keys.replace(/\w+/g, (key) => names[key] ?? key)
