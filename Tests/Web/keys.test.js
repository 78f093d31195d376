// Shortcuts work on every keyboard layout.

import assert from "node:assert/strict"
import { keyOf, letterOf, plainKeyOf } from "../../Web/source/ui/widgets/keys.js"

Deno.test("a letter is the layout's own if that is Latin, and else the one at its position", () => {
  const cases = [
    ["Caps Lock", "K", "KeyK", "k"],
    ["Russian", "л", "KeyK", "k"],
    ["Hebrew", "ל", "KeyK", "k"],
    ["Hebrew", "/", "KeyQ", "q"],
    ["Greek", ";", "KeyQ", "q"],
    ["Dvorak", "k", "KeyV", "k"],
    ["Dvorak", "'", "KeyQ", ""],
    ["French", ",", "KeyM", ""],
    ["German", "z", "KeyY", "z"],
    ["German", "ü", "BracketLeft", ""],
    ["any", "Enter", "Enter", ""],
  ]
  for (const [layout, key, code, letter] of cases) assert.equal(letterOf({ key, code }), letter, `${layout}: ${key}`)
})

Deno.test("digits and the slash are found where the layout has something else", () => {
  const cases = [
    ["French", "&", "Digit1", "1"],
    ["English with Shift", "@", "Digit2", "2"],
    ["German", "/", "Digit7", "/"],
    ["German", "-", "Slash", "-"],
    ["Russian", ".", "Slash", "/"],
    ["Arabic", "ظ", "Slash", "/"],
    ["any", "Delete", "Delete", "Delete"],
  ]
  for (const [layout, key, code, name] of cases) assert.equal(keyOf({ key, code }), name, `${layout}: ${key}`)
})

Deno.test("a sign that is typed with Shift is not the shortcut of its digit", () => {
  const cases = [
    ["English", "@", "Digit2", true, ""],
    ["English", "R", "KeyR", true, ""],
    ["Caps Lock", "R", "KeyR", false, "r"],
    ["French", "1", "Digit1", true, "1"],
    ["French", "&", "Digit1", false, "1"],
  ]
  for (const [layout, key, code, shiftKey, name] of cases) {
    assert.equal(plainKeyOf({ key, code, shiftKey }), name, `${layout}: ${key}`)
  }
})
