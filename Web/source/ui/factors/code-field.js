// The field for a code from an authenticator app. The server ignores spaces and hyphens, so a pasted code works as it is.

import { element } from "../widgets/element.js"
import { field } from "../widgets/form.js"

/** `allowsLetters` is for recovery codes, which a phone's numeric keyboard cannot type. */
export const codeField = (label, name, { allowsLetters = false, autofocus = true } = {}) =>
  field(
    label,
    element("input.one-time-code", {
      name,
      required: true,
      autofocus,
      inputmode: allowsLetters ? "text" : "numeric",
      autocomplete: "one-time-code",
      autocapitalize: "none",
      spellcheck: "false",
      dir: "ltr",
    }),
  )
