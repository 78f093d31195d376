// The header and filters that the people directory and the page of user groups share.

import { me } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { backButton } from "../shell/back-button.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { route } from "../shell/route.js"

export function peopleFrame(button, search, ...content) {
  const pill = (page, text) =>
    element("a.filter", { href: `#/${page}`, "aria-current": route.page === page && "page" }, text)
  const pills = me.role !== "guest" &&
    element(
      "nav.filters",
      { "aria-label": phrases.people },
      pill("directory", phrases.allPeople),
      pill("groups", phrases.userGroups),
    )
  return element(
    "main.plain",
    { "aria-label": phrases.people },
    element("header.head", {}, backButton(), element("h1", {}, phrases.people), button),
    element(
      "div.column",
      {},
      element("div.list-tools", {}, element("label.search-field", {}, icon("search"), search), pills),
      ...content,
    ),
  )
}
