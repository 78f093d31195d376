// The layout of the pages that need no session: a picture, the workspace's name and one form.

import { element } from "../widgets/element.js"
import { mark } from "../widgets/icons.js"

/** Adds the page to the document. `show` replaces what is below the name, and `close` removes the page. */
export function openDoor() {
  const page = element("main.door")
  const dusk = element("div.dusk", { "aria-hidden": "true" })
  const brand = element("header", {}, mark(), element("h1", {}, "Roost"))
  document.body.append(page)
  return {
    show(...parts) {
      page.replaceChildren(dusk, element("div.threshold", {}, brand, ...parts))
      page.querySelector("[autofocus]")?.focus() // The browser applies it only while the document loads.
    },
    close: () => page.remove(),
  }
}
