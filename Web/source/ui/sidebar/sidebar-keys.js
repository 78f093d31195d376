// @ts-check
// The sidebar is one stop for Tab. Up and Down go from line to line, Left and Right through the controls of a `data-line`.

const controls = "a[href], button:not(.more-unread, .close-row), [role=separator]"

/** @param {HTMLElement} sidebar */
export function moveByArrows(sidebar) {
  /** @type {HTMLElement | null} */
  let focused = null
  /** @type {HTMLElement | null} */
  let stop = null

  /** @param {string} selector */
  const shown = (selector) => within(sidebar, selector).find((each) => !each.closest("[hidden], .vacant"))
  const restingPlace = () => shown(".places [aria-current]") ?? shown(".places-scroller :is(a, button)") ?? null

  function settle() {
    // A row that moves or goes drops the focus.
    if (focused && document.activeElement === document.body) {
      const twin = focused instanceof HTMLAnchorElement && shown(`a[href="${focused.hash}"]`)
      ;(twin || restingPlace())?.focus({ preventScroll: true })
    }
    const next = focused?.isConnected ? focused : restingPlace()
    if (stop && stop !== next) stop.tabIndex = -1
    if (next) next.tabIndex = 0
    stop = next
  }

  /** @param {Element} part */
  function takeOutOfTabOrder(part) {
    for (const control of within(part, controls)) if (control !== stop) control.tabIndex = -1
  }

  new MutationObserver((changes) => {
    for (const { addedNodes } of changes) {
      for (const added of addedNodes) if (added instanceof Element) takeOutOfTabOrder(added)
    }
    settle()
  }).observe(sidebar, { childList: true, subtree: true, attributeFilter: ["aria-current", "hidden"] })
  takeOutOfTabOrder(sidebar)
  settle()

  sidebar.addEventListener("focusin", ({ target }) => {
    focused = target instanceof HTMLElement && target.matches(controls) ? target : null
    settle()
  })
  sidebar.addEventListener("focusout", ({ target, relatedTarget }) => {
    const forget = () => {
      if (focused !== target || document.activeElement === target) return
      focused = null
      settle()
    }
    // Without a next element it may be a row that is being moved, which `settle` gives the focus back.
    if (relatedTarget) forget()
    else setTimeout(forget)
  })
  sidebar.addEventListener("keydown", (event) => {
    const { key, target, ctrlKey, metaKey, altKey, defaultPrevented } = event
    if (ctrlKey || metaKey || altKey || defaultPrevented || !(target instanceof HTMLElement)) return
    const next = neighbour(sidebar, target, key)
    if (!next) return
    event.preventDefault()
    next.focus()
  })
}

/**
 * @param {HTMLElement} sidebar
 * @param {HTMLElement} from
 * @param {string} key
 */
function neighbour(sidebar, from, key) {
  if (!/^(Arrow|Home$|End$)/.test(key)) return
  const all = within(sidebar, controls).filter((each) => each.offsetParent)
  /** @param {HTMLElement} control */
  const lineOf = (control) => control.closest("[data-line]") ?? control
  const here = all.indexOf(from)
  const line = lineOf(from)
  if (key === "Home") return all[0]
  if (key === "End") return all.findLast((each) => each.closest(".places-scroller"))
  if (key === "ArrowDown") return all.slice(here + 1).find((each) => lineOf(each) !== line) ?? from
  if (key === "ArrowUp") {
    const above = all.slice(0, Math.max(here, 0)).findLast((each) => lineOf(each) !== line) ?? from
    return all.find((each) => lineOf(each) === lineOf(above))
  }
  const beside = all[here + ((key === "ArrowRight") === sidebar.matches(":dir(ltr)") ? 1 : -1)]
  return beside && lineOf(beside) === line ? beside : from
}

/**
 * @param {Element} part
 * @param {string} selector
 */
const within = (part, selector) =>
  [...(part.matches(selector) ? [part] : []), ...part.querySelectorAll(selector)].filter((each) =>
    each instanceof HTMLElement
  )
