// @ts-check
// For parts of a page that are polled.

/**
 * Replacing equal content would drop a selection, and make a screen reader repeat it.
 * @param {Element} place
 * @param {Array<Node | false | 0 | "" | null | undefined>} content
 */
export function redraw(place, content) {
  const parts = content.filter((part) => !!part)
  if (place.textContent !== parts.map(({ textContent }) => textContent).join("")) place.replaceChildren(...parts)
}
