// The number of days after which messages are deleted, for the workspace or for one channel.

import { phrases } from "../../all-phrases.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"
import { field } from "../widgets/form.js"

export const retentionField = (value, placeholder) =>
  field(
    phrases.retention,
    element("input", { name: "retention_days", type: "number", min: 1, max: 36_500, value, placeholder }),
  )

/** A shorter period deletes messages, so it needs a confirmation. `days` is undefined if it is unchanged. */
export const allowsRetention = async (days, before) =>
  !days || (before && days >= before) ||
  await confirm({ title: phrases.deleteOldMessages, text: phrases.deleteOldMessagesAbout(days), verb: phrases.end })
