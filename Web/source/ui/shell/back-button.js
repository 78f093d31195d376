// On a phone, the way back to the sidebar. Its badge counts what is unread there.

import { watch } from "../../state/changes.js"
import { channels, counts } from "../../state/channel.js"
import { inbox, inboxCalls } from "../../state/inbox.js"
import { phrases } from "../../phrases.js"
import { upTo99 } from "../sidebar/channel-rows.js"
import { element, iconButton } from "../widgets/element.js"
import { go, route } from "./route.js"

export function backButton() {
  const button = iconButton("back", phrases.back, () => go(""), { class: "icon-button back" })
  const badge = button.appendChild(element("span.badge.calls", { "aria-hidden": "true" }))
  watch([counts, channels, inboxCalls], button, () => {
    const others = [...channels.values()].filter(({ id, archived_at }) => id !== route.channelId && !archived_at)
    const calls = others.reduce((sum, channel) => sum + channel.calls, inbox.threadCalls)
    badge.hidden = !calls && !others.some(({ unread, muted }) => unread && !muted)
    badge.textContent = calls ? upTo99(calls) : ""
    button.ariaDescription = calls ? phrases.unreadCount(calls) : badge.hidden ? null : phrases.unread
  })
  return button
}
