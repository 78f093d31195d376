// An administrator removes the second factors of somebody who has lost them.

import { remove } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"

/** A button for the list of people, or false for a person without a second factor. */
export function resetFactorButton({ id, display_name, second_factor }) {
  async function onclick() {
    const isReset = await confirm({
      title: phrases.resetFactorOf(display_name),
      text: phrases.resetFactorText,
      content: element("p.caution", {}, phrases.resetKeepsSessions),
      verb: phrases.resetFactor,
      act: () => remove(`/v1/admin/users/${id}/second-factor`),
    })
    if (!isReset) return
    button.nextElementSibling?.focus()
    button.remove()
  }
  const button = element("button.secondary.reset-factor", { type: "button", onclick }, phrases.askToResetFactor)
  return Boolean(second_factor) && button
}
