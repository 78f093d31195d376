// A dialog that is one form with one button.

import { openDialog } from "./dialog.js"
import { element } from "./element.js"

export const labelled = (label, input) => element("label", {}, label, input)

/** `act` gets the values by their names. If it throws, the dialog stays and says why. `aside` stands beside the button. */
export function openForm(title, fields, verb, act, aside) {
  return openDialog(title, (close) => {
    const refusal = element("p.refusal", { role: "alert", hidden: true })
    const onsubmit = async (event) => {
      event.preventDefault()
      if (form.ariaBusy) return
      form.ariaBusy = "true"
      try {
        await act(Object.fromEntries(new FormData(form)))
        close()
      } catch (problem) {
        Object.assign(refusal, { hidden: false, textContent: problem.message })
      }
      form.ariaBusy = null
    }
    const buttons = element("div.buttons", {}, element("button.primary", {}, verb), aside)
    const form = element("form.fields", { onsubmit }, fields, refusal, buttons)
    return form
  })
}
