// Points to unread messages outside the window of a channel or thread, and says when it is kept unread.

import { phrases } from "../../phrases.js"
import { element } from "../widgets/element.js"

export function unreadBar({ toCall, toFirstNew, markRead }) {
  let hasCalls = false
  const goThere = element("button", { type: "button", onclick: () => (hasCalls ? toCall() : toFirstNew()) })
  const read = element("button", { type: "button", onclick: markRead }, phrases.markAsRead)
  const made = element("div.unread-bar", { hidden: true }, goThere, read)
  const show = ({ skippedCalls, isAllForMe, newCount }) => {
    hasCalls = skippedCalls > 0
    made.hidden = !hasCalls && newCount === 0
    const text = hasCalls && !isAllForMe
      ? phrases.unreadMentions(skippedCalls)
      : phrases.newMessages(skippedCalls || newCount)
    if (!made.hidden && goThere.textContent !== text) goThere.textContent = text
  }
  return { element: made, show }
}
