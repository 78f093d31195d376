// How this browser announces notifications.

import { changed, watch } from "../../state/changes.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import {
  askForNotifications,
  desktopAlerts,
  permission,
  showNotification,
  soundAlerts,
} from "../notifications/alerts.js"
import { chime } from "../notifications/chime.js"
import { element } from "../widgets/element.js"
import { say } from "../widgets/notice.js"

export function alertsSection() {
  const hint = element("p.field-hint", { id: "desktop-hint", role: "status" })
  const desktop = element("input", {
    type: "checkbox",
    name: "desktop",
    "aria-describedby": hint.id,
    onchange: () => {
      desktopAlerts.isOn = desktop.checked
      if (desktop.checked) askForNotifications()
      else changed(permission) // Push follows this switch.
    },
  })
  const sound = element("input", {
    type: "checkbox",
    name: "sound",
    checked: soundAlerts.isOn,
    onchange: () => {
      soundAlerts.isOn = sound.checked
      if (sound.checked) chime()
    },
  })
  watch(permission, desktop, () => {
    desktop.checked = showsNotifications()
    desktop.disabled = ["denied", "unavailable"].includes(permission.state)
    hint.textContent = obstacle() ?? ""
    hint.hidden = !obstacle()
  })
  return element(
    "section.fields.settings",
    {},
    element("h2", {}, phrases.alertsHere),
    element("label.check", {}, desktop, phrases.desktopNotifications),
    hint,
    element("label.check", {}, sound, phrases.playSound),
    element(
      "div.controls",
      {},
      element("button.secondary", { type: "button", onclick: test }, phrases.testNotification),
    ),
  )
}

const showsNotifications = () => permission.state === "granted" && desktopAlerts.isOn

function obstacle() {
  if (permission.state === "denied") return phrases.alertsBlocked
  if (permission.state === "unavailable") return isSecureContext ? phrases.alertsUnsupported : phrases.alertsNeedHttps
}

async function test() {
  if (soundAlerts.isOn) chime()
  if (desktopAlerts.isOn) await askForNotifications()
  if (!showsNotifications()) return say(obstacle() ?? phrases.alertsOff)
  const notification = { tag: `roost-test-${Date.now()}`, title: "Roost", body: phrases.testBody, hash: "#/settings" }
  await attempt(showNotification(notification), phrases.testShown)
}
