// Keys that belong to an input method, such as the Enter that confirms a Japanese word.

/** Chromium sends the key before `compositionend`. Safari sends it afterwards, and only the key code 229 marks it. */
export const isComposing = (event) => event.isComposing || event.keyCode === 229

// This listener runs first, so no field, list or dialog mistakes such a key for a command.
addEventListener("keydown", (event) => {
  if (!isComposing(event) || !event.target.matches?.("input, textarea")) return
  event.stopImmediatePropagation()
  // In Safari the composition has ended by now, and the key would submit the form or close the dialog.
  if (!event.isComposing && ["Enter", "Escape"].includes(event.key)) event.preventDefault()
}, { capture: true })
