// Stands in for the composer where the user cannot write. A draft stays there to be copied.

import { watch } from "../../state/changes.js"
import { drafts } from "../../state/drafts.js"
import { phrases } from "../../phrases.js"
import { copy } from "../messages/actions.js"
import { element } from "../widgets/element.js"

export function closedComposer(channelId, threadId, ...explanation) {
  const text = element("textarea", { readonly: true, rows: 3, dir: "auto", "aria-label": phrases.draft })
  const onclick = () => copy(text.value, phrases.draftCopied)
  const button = element("button.secondary", { type: "button", onclick }, phrases.copyDraft)
  const draft = element("div.kept-draft", {}, text, button)
  const made = element("div.composer.closed", {}, ...explanation)
  watch(drafts, made, () => {
    text.value = drafts.of(channelId, threadId)
    if (!text.value) draft.remove()
    else if (!draft.parentElement) made.append(draft)
  })
  return made
}

/** The drafts in a channel that the user can no longer open. */
export const keptDrafts = (channelId) =>
  drafts.threadsIn(channelId).map((threadId) => closedComposer(channelId, threadId))
