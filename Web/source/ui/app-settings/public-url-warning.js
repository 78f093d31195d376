// Without a public URL, the addresses that an app is sent are those of single nodes.

import { me } from "../../state/people.js"
import { signUpOptions } from "../../state/session.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { element } from "../widgets/element.js"

/** Hidden unless `public_url` is unset. */
export function publicURLWarning() {
  const { noPublicURL, setPublicURL, askForPublicURL } = phrases.appSettings
  const advice = me.role === "admin" ? setPublicURL : askForPublicURL
  const warning = element("p.caution", { hidden: true }, `${noPublicURL} ${advice}`)
  attempt(signUpOptions()).then((options) => (warning.hidden = !options || Boolean(options.public_url)))
  return warning
}
