// For parts of a page that are polled.

/** Replacing equal content would drop a selection, and make a screen reader repeat it. */
export function redraw(place, content) {
  const parts = content.filter(Boolean)
  if (place.textContent !== parts.map(({ textContent }) => textContent).join("")) place.replaceChildren(...parts)
}
