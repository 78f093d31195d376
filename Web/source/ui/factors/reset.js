// An administrator removes the second factors of somebody who has lost them.

import { remove } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"

export const askToResetFactor = ({ id, display_name }, done) =>
  confirm({
    title: phrases.resetFactorOf(display_name),
    text: phrases.resetFactorText,
    content: element("p.caution", {}, phrases.resetKeepsSessions),
    verb: phrases.resetFactor,
    act: () => remove(`/v1/admin/users/${id}/second-factor`).then(done),
  })
