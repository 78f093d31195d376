// @ts-check
// The three ways to ask for a thing's menu: a right-click, a long press and the menu key.

const pressTime = 450
const slackMax = 10 // Pixels that a resting finger may move.

/**
 * `open` gets what `openMenu` takes as its anchor, and the event, whose `target` tells the rows of a list apart. If it returns
 * false, the browser does what it usually does.
 * @param {HTMLElement} element
 * @param {(anchor: HTMLElement | { x: number, y: number }, event: Event) => unknown} open
 */
export function onContextMenu(element, open) {
  /** @type {{ x: number, y: number, timer: ReturnType<typeof setTimeout>, hasOpened: boolean } | null} */
  let press = null
  const cancel = () => clearTimeout(press?.timer)

  /** @param {Event} event */
  function openByPress(event) {
    cancel()
    if (!press || press.hasOpened) return
    press.hasOpened = open({ x: press.x, y: press.y }, event) !== false
  }

  element.classList.add("has-menu")
  element.addEventListener("pointerdown", (event) => {
    cancel()
    press = null
    if (event.pointerType !== "touch" || !event.isPrimary || isInField(event)) return
    const timer = setTimeout(() => openByPress(event), pressTime)
    press = { x: event.clientX, y: event.clientY, timer, hasOpened: false }
    // Lifting the finger would click on the menu. The target gets this event even if it was redrawn meanwhile.
    event.target?.addEventListener("touchend", (end) => {
      cancel()
      if (press?.hasOpened && end.cancelable) end.preventDefault()
      press = null
    }, { once: true })
  })
  element.addEventListener("pointermove", ({ clientX, clientY }) => {
    if (press && Math.hypot(clientX - press.x, clientY - press.y) > slackMax) cancel()
  })
  for (const type of ["pointerup", "pointercancel"]) element.addEventListener(type, cancel)

  element.addEventListener("contextmenu", (event) => {
    if (event.defaultPrevented || event.shiftKey || isInField(event)) return
    if (press) openByPress(event) // Android reports a long press itself.
    if (press ? press.hasOpened : open({ x: event.clientX, y: event.clientY }, event) !== false) event.preventDefault()
  })
  element.addEventListener("keydown", (event) => {
    const { key, shiftKey, target, defaultPrevented } = event
    if (defaultPrevented || !(key === "ContextMenu" || (key === "F10" && shiftKey)) || isInField(event)) return
    if (target instanceof HTMLElement && open(target, event) !== false) event.preventDefault()
  })
}

/** @param {Event} event */
const isInField = ({ target }) => target instanceof Element && target.matches("input, textarea")
