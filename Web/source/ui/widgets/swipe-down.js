// @ts-check
// A bottom sheet follows a finger that pulls it down, and closes if it is let go far enough.

const closingDistance = 80

/**
 * @param {HTMLElement} sheet
 * @param {() => unknown} close
 * @param {Element} handle Where the finger must begin.
 */
export function closeOnSwipe(sheet, close, handle = sheet) {
  /** @type {number | null} */
  let start = null
  let distance = 0
  sheet.addEventListener("touchstart", (event) => {
    const path = event.composedPath()
    const isScrolled = path.some((part) => part instanceof Element && part.scrollTop > 0)
    start = isScrolled || !path.includes(handle) || event.touches.length > 1 ? null : event.touches[0].clientY
    distance = 0
  }, { passive: true })
  sheet.addEventListener("touchmove", ({ touches }) => {
    if (start === null) return
    distance = touches[0].clientY - start
    if (distance < 0) start = null // The finger scrolls the content.
    sheet.style.translate = distance > 0 ? `0 ${distance}px` : ""
  }, { passive: true })
  for (const type of ["touchend", "touchcancel"]) {
    sheet.addEventListener(type, () => {
      sheet.style.translate = ""
      if (type === "touchend" && distance > closingDistance) close()
    })
  }
}
