// This browser's Web Push subscription, and its device on the server.
// Safari registers with `app_url`, so that the system shows its pushes without the worker, except while a screen is shared.

import { changed, listen } from "../../state/changes.js"
import { closeNotifications, deviceKey, signedOutTag, unsubscribe } from "../../state/push.js"
import { get, post, remove } from "../../state/rest.js"
import { sharing } from "../../state/sharing.js"
import { systemPush } from "../../state/system-push.js"
import { phrases } from "../../all-phrases.js"
import { askForNotifications, desktopAlerts, permission } from "./permission.js"
import { handlesNotifications, keepFiles } from "../shell/install.js"
import { offer, say } from "../widgets/notice.js"

const off = "off"
const timeout = 45_000
let turn = Promise.resolve()

export const push = {
  isSupported: Boolean(navigator.serviceWorker && globalThis.PushManager),
  isBusy: false,
  /** Why the last attempt failed, or null. */
  problem: null,

  /** This browser's device, or null. */
  get deviceId() {
    const stored = localStorage.getItem(deviceKey)
    return stored === off ? null : stored
  },

  /** Makes the subscription and the device match the user's choices. Calls run one after another, and never reject. */
  renew() {
    turn = turn.then(async () => {
      show({ isBusy: true, problem: null })
      try {
        await (isWanted() ? subscribe() : withdraw())
        show({ isBusy: false })
      } catch (problem) {
        show({ isBusy: false, problem: problem instanceof DOMException ? phrases.pushFailed : problem.message })
      }
    })
    return turn
  },

  /** Needs a click, because the browser may ask for permission. */
  async turnOn() {
    if (localStorage.getItem(deviceKey) === off) localStorage.removeItem(deviceKey)
    desktopAlerts.isOn = true
    await askForNotifications()
    await this.renew()
  },

  /** Stays off until `turnOn`. */
  async turnOff() {
    await turn
    await removeDevice()
    localStorage.setItem(deviceKey, off)
    await this.renew()
  },
}

listen((thing) => {
  if (thing !== sharing || !sharing.isOn) return
  navigator.serviceWorker?.ready.then(({ active }) => active.postMessage({ type: "sharing" }))
})

function show(state) {
  Object.assign(push, state)
  changed(push)
}

const isWanted = () =>
  push.isSupported && permission.state === "granted" && desktopAlerts.isOn && localStorage.getItem(deviceKey) !== off

async function subscribe() {
  const { vapid_public_key } = await get("/v1/push/key")
  const subscription = await subscriptionFor(bytesOf(vapid_public_key))
  // The server keeps one device for an endpoint, and moves it to the current session.
  const { id } = await register({ platform: "webpush", subscription: subscription.toJSON() })
  const replaced = push.deviceId
  localStorage.setItem(deviceKey, id)
  await closeNotifications(({ tag }) => tag === signedOutTag)
  if (replaced && replaced !== id) await removeDevice(replaced)
}

/** With `app_url`, the system shows pushes without the worker. It would show their text on a shared screen too. */
async function register(device) {
  const send = async (more) => {
    const registered = await post("/v1/push/devices", { ...device, ...more })
    systemPush.note(more ? registered : null)
    return registered
  }
  if (sharing.isOn) systemPush.noteSharing()
  if (!("pushManager" in globalThis) || sharing.isOn) return await send()
  // A node may refuse this URL, or not know the field. The worker then shows the pushes.
  return await send({ app_url: location.origin + location.pathname }).catch((problem) =>
    problem.passes ? Promise.reject(problem) : send()
  )
}

async function subscriptionFor(key) {
  await keepFiles()
  if (!(await navigator.serviceWorker.getRegistration())) throw new Error(phrases.pushUnsupported)
  const registration = await navigator.serviceWorker.ready // On a slow link, the installation takes minutes.
  if (!(await handlesNotifications(registration))) throw new Error(phrases.pushAwaitsUpdate)
  const { pushManager } = registration
  const known = await inTime(pushManager.getSubscription())
  // Another cluster at this URL has another key.
  if (known && new Uint8Array(known.options.applicationServerKey).join() === key.join()) return known
  try {
    await inTime(known?.unsubscribe())
    return await inTime(pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key }))
  } catch (problem) {
    if (push.deviceId) await reportLoss()
    throw problem
  }
}

/** iOS drops subscriptions without an event. The device is forgotten, so this is said once. */
async function reportLoss() {
  const lost = push.deviceId
  systemPush.note(null)
  localStorage.removeItem(deviceKey)
  offer(phrases.pushLost, phrases.turnOn, async () => {
    await push.turnOn()
    if (push.problem) say(push.problem, { isRefusal: true })
  })
  await removeDevice(lost)
}

async function withdraw() {
  if (push.deviceId) {
    await removeDevice()
    localStorage.removeItem(deviceKey)
  }
  if (permission.state === "granted") await inTime(unsubscribe())
}

async function removeDevice(id = push.deviceId) {
  if (!id) return
  if (id === push.deviceId) systemPush.note(null)
  await remove(`/v1/push/devices/${id}`).catch((problem) => {
    if (problem.code !== "not_found") throw problem
  })
}

/** A browser that cannot reach its push service never settles these promises. */
function inTime(promise) {
  let timer
  const late = new Promise((_, reject) => (timer = setTimeout(() => reject(new Error(phrases.pushFailed)), timeout)))
  return Promise.race([promise, late]).finally(() => clearTimeout(timer))
}

const bytesOf = (text) => Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0))
