// The part of push that every visit needs. Subscribing loads only once notifications are allowed.

import { watch } from "../../state/changes.js"
import { deviceKey } from "../../state/push.js"
import { offerNotifications, permission } from "./alerts.js"
import { activation } from "../shell/install.js"

// If the module cannot be loaded, the next start tries again.
const renew = () => import("./push.js").then(({ push }) => push.renew(), () => {})

navigator.serviceWorker?.addEventListener("message", ({ data }) => {
  if (data.type === "open" && data.hash) location.hash = data.hash
  if (data.type === "subscription") renew()
})

/** Call it when the user is signed in and the service worker is registered. */
export function startPush() {
  watch([permission, activation], document.body, () => {
    if (permission.state === "granted" || localStorage.getItem(deviceKey)) renew()
  })
  // An installed app is closed most of the time, so it would rarely see a notification that prompts the offer.
  if (matchMedia("(display-mode: standalone)").matches) offerNotifications()
}
