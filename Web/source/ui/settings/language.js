// The language of the web client.

import { patch } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { chooseLanguage, chosenLanguage, languages } from "../../phrases.js"
import { attempt } from "../messages/actions.js"
import { select } from "../admin/select.js"
import { element } from "../widgets/element.js"

/** This browser keeps it, and the account learns it for mails. The page is loaded again, since its words are everywhere. */
export const languageSection = () =>
  element(
    "section.fields.settings",
    {},
    element("h2", {}, phrases.language),
    select({ "": phrases.asBrowser, ...languages }, chosenLanguage(), {
      "aria-label": phrases.language,
      name: "language",
      onchange: async ({ target }) => {
        await attempt(patch("/v1/users/me/settings", { language: target.value }))
        chooseLanguage(target.value)
      },
    }),
  )
