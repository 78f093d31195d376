// The layout of the pages that need no session: a picture, the workspace's name and one form.

import { workspaceIcon } from "../shell/workspace-icon.js"
import { element } from "../widgets/element.js"

/** Adds the page to the document. `show` replaces what is below the name, and `close` removes the page. */
export function openDoor() {
  const page = element("main.door")
  const dusk = element("div.dusk", { "aria-hidden": "true" })
  document.body.append(page)
  return {
    show(...parts) {
      const brand = element("header", {}, workspaceIcon(), element("h1", {}, "Roost"))
      page.replaceChildren(dusk, element("div.threshold", {}, brand, ...parts))
      page.querySelector("[autofocus]")?.focus() // The browser applies it only while the document loads.
    },
    close: () => page.remove(),
  }
}
