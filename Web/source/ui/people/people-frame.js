// The header and tabs that the people directory and the page of user groups share.

import { me } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { backButton } from "../shell/back-button.js"
import { element } from "../widgets/element.js"
import { route } from "../shell/route.js"

export function peopleFrame(button, ...content) {
  const tab = (page, text) => element("a", { href: `#/${page}`, "aria-current": route.page === page && "page" }, text)
  return element(
    "main.plain",
    { "aria-label": phrases.people },
    element("header.head", {}, backButton(), element("h1", {}, phrases.people), button),
    me.role !== "guest" &&
      element(
        "nav.tabs",
        { "aria-label": phrases.people },
        tab("directory", phrases.allPeople),
        tab("groups", phrases.userGroups),
      ),
    element("div.column", {}, ...content),
  )
}
