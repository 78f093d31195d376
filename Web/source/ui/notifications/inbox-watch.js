// @ts-check
// The part of notifications that every visit needs. What announces them loads with the first one.

import { attention } from "../../state/attention.js"
import { changed, listen, watch } from "../../state/changes.js"
import { channels, counts } from "../../state/channel.js"
import { inbox } from "../../state/inbox.js"
import { missed } from "../../state/missed.js"
import { notifySettings } from "../../state/notify-settings.js"
import { sharing } from "../../state/sharing.js"
import { joinBidding } from "./alert-turn.js"
import "./audio-context.js" // It must hear the first click.
import { offerNotifications, permission } from "./permission.js"
import { fileAddress } from "../shell/install.js"

/** @import { Entry } from "../../state/missed.js" */

/** @param {(module: typeof import("./alerts.js")) => unknown} use */
const withAlerts = (use) =>
  import("./alerts.js").then(
    use,
    (problem) => console.info("Alerts could not be loaded, so only the Inbox has them.", problem),
  )

// The first count can come before the first view.
inbox.listenAfterGaps(alertLate)

export function watchInbox() {
  joinBidding()
  inbox.listen(alert)
  /** @param {object} thing */
  const hear = (thing) => thing === sharing && followSharing()
  listen(hear)
  sharing.check()
  watch([inbox, counts, channels], document.body, drawMarks)
  // Without a connection the notifications stay until the next count.
  let timesSettled = 0
  watch(inbox, document.body, () => {
    if (timesSettled === inbox.timesSettled) return
    timesSettled = inbox.timesSettled
    if (permission.state === "granted") withAlerts((module) => module.closeRead().catch(() => {}))
  })
  watch(notifySettings, document.body, () => {
    if (!Object(notifySettings.current).keywords?.length) return
    import("./keywords.js").then((module) => module.highlightKeywords(), () => {}) // They still notify without it.
  })
  // The user may change the permission in the browser's own settings.
  let known = permission.state
  watch(attention, document.body, () => {
    if (known !== permission.state) changed(permission)
    known = permission.state
  })
}

/** @param {Entry} entry */
function alert(entry) {
  offerNotifications()
  return withAlerts((module) => module.alert(entry))
}

/** @param {Entry[]} unread */
async function alertLate(unread) {
  if (missed.hasBegun && await sharing.check()) return
  const entries = missed.among(unread)
  if (entries.length) await withAlerts((module) => module.alertLate(entries))
}

/** What is on the screen goes when sharing begins. The count afterwards finds what was held back and is still unread. */
function followSharing() {
  if (sharing.isOn) withAlerts((module) => module.closeUnlessHeld())
  else inbox.count().catch(() => {}) // The inbox retries by itself.
}

let badge = -1

/** The dot on the tab's icon, and the number on an installed app's icon. */
function drawMarks() {
  const all = [...channels.values()]
  const isCalled = inbox.unread > 0 || all.some(({ calls }) => calls > 0)
  const isUnread = all.some(({ unread, muted }) => unread > 0 && !muted)
  const address = fileAddress(isCalled ? "mark-mention.svg" : isUnread ? "mark-unread.svg" : "mark.svg")
  const iconLink = document.querySelector("link[rel=icon]")
  if (iconLink instanceof HTMLLinkElement && iconLink.href !== address) iconLink.href = address
  if (inbox.revision === 0 || badge === inbox.unread) return
  badge = inbox.unread
  navigator.setAppBadge?.(badge).catch(() => {}) // Browsers refuse it unless the app is installed.
}
