// @ts-check
// Reads shortcuts on every keyboard layout.

export const isMac = /Mac|iPhone|iPad/.test(navigator.platform)

/** The Hebrew and Greek layouts have punctuation on these letter keys. */
const lettersWithPunctuation = ["KeyQ/", "KeyQ;", "KeyW'"]

/**
 * The key's Latin letter in lower case, or "". A Latin layout says which letter it is, and any other has it by position.
 * @param {{ key?: string, code?: string }} event
 */
export function letterOf({ key = "", code = "" }) {
  if (/^[a-z]$/i.test(key)) return key.toLowerCase()
  if (/^[ -~]$/.test(key) && !lettersWithPunctuation.includes(code + key)) return ""
  return /^Key[A-Z]$/.test(code) ? code[3].toLowerCase() : ""
}

/**
 * Like `letterOf`, but other keys have their usual name: "1", "/", "Delete".
 * @param {{ key?: string, code?: string }} event
 */
export function keyOf({ key = "", code = "" }) {
  const isForeign = /^[^ -~]+$/.test(key)
  if (key === "/" && code !== "KeyQ") return key
  if (/^Digit\d$/.test(code)) return code[5]
  // Only where the layout has no slash of its own there: in German that key is the minus, which zooms.
  if (code === "Slash" && (key === "." || isForeign)) return "/"
  return letterOf({ key, code }) || key
}

/**
 * For shortcuts without a modifier. Shift types something else, such as "@", unless the layout needs it for a digit.
 * @param {{ key?: string, code?: string, shiftKey?: boolean }} event
 */
export const plainKeyOf = (event) => (event.shiftKey && !/^\d$/.test(event.key ?? "") ? "" : keyOf(event))

/**
 * Ctrl or ⌘. Windows reports AltGr, which types characters, as Ctrl and Alt.
 * @param {KeyboardEvent} event
 */
export const hasCommand = (event) => (isMac ? event.metaKey : event.ctrlKey && !event.getModifierState("AltGraph"))
