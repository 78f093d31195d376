// @ts-check
// A button that removes its row brings the next row under the pointer. The second half of a double click must not hit that.

const pause = 350
const reach = 24

/** @param {HTMLElement} list */
export function ignoreDoubleClicks(list) {
  /** @type {{ button: Element, click: MouseEvent } | null} */
  let last = null
  list.addEventListener("click", (click) => {
    if (!click.detail) return // A key has pressed the button.
    const isSecond = last && !last.button.isConnected && click.timeStamp - last.click.timeStamp < pause &&
      Math.hypot(click.clientX - last.click.clientX, click.clientY - last.click.clientY) < reach
    if (isSecond) {
      click.preventDefault()
      return click.stopPropagation()
    }
    const button = click.target instanceof Element && click.target.closest("button")
    last = button ? { button, click } : null
  }, { capture: true })
  return list
}
