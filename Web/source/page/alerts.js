// Notifications of the system, for what is addressed to this person while the page is not looked at. Permission is asked for
// after the first of them, never at the start.

import { watch } from "../log/changes.js"
import { inbox } from "../log/inbox.js"
import { people } from "../log/people.js"
import { get } from "../log/rest.js"
import { standardEmoji } from "../log/standard-emoji.js"
import { phrases } from "../phrases.js"
import { offer } from "./notice.js"
import { plainText } from "./rich-text.js"
import { addressOf } from "./route.js"

const place = "roost.alerts"

export function watchInbox() {
  let last = null
  watch(inbox, document.body, () => {
    if (inbox.newest === last) return
    last = inbox.newest
    // Browsers know notifications over HTTPS and on the own machine only.
    const permission = globalThis.Notification?.permission
    if (permission === "granted" && document.hidden) alert(last)
    else if (permission === "default" && !localStorage.getItem(place)) ask()
  })
}

function ask() {
  localStorage.setItem(place, "asked")
  offer(phrases.askAlerts, phrases.yes, () => Notification.requestPermission())
}

async function alert({ id, actor_id, message_id, message: told, text }) {
  const message = told ?? (message_id && (await get(`/v1/messages/${message_id}`).catch(() => null)))
  if (message) people.meetSender(message)
  await people.know([actor_id].filter(Boolean))
  // A notification cannot be redrawn when the table arrives.
  if (message?.parsed?.entities.some(({ type }) => type === "emoji")) await standardEmoji.load()
  const shown = new Notification(actor_id ? people.name(actor_id) : "Roost", {
    body: message ? plainText(message) : (text ?? ""),
    icon: document.querySelector("link[rel=icon]").href,
    tag: id,
  })
  shown.onclick = () => {
    focus()
    location.hash = message ? addressOf(message) : "#/inbox"
    shown.close()
  }
}
