// @ts-check
// Whether any tab of this browser shares a screen. That tab holds a Web Lock, which the service worker can see too, and
// which the browser releases if the tab crashes.
// Other browser profiles and origins do not see it. Anything that appears unasked must check `sharing`.

import { changed } from "./changes.js"

const name = "roost.sharing" // Also in worker/notifications.js.
const { locks } = navigator // Like screen sharing, they need HTTPS.
const line = locks && new BroadcastChannel(name)
let isWaiting = false

export const sharing = {
  isOn: false,

  /** Asks the browser, because a tab in the background hears of a change late. */
  async check() {
    const { held = [], pending = [] } = await locks?.query() ?? {}
    const isOn = [...held, ...pending].some((lock) => lock.name === name && lock.mode === "exclusive")
    if (isOn && !isWaiting) {
      isWaiting = true
      locks.request(name, { mode: "shared" }, () => (isWaiting = false)).then(() => sharing.check())
    }
    if (isOn !== sharing.isOn) {
      sharing.isOn = isOn
      changed(sharing)
    }
    return isOn
  },
}

/** Returns the function that ends it. */
export function beginSharing() {
  let end = () => {}
  const ended = new Promise((resolve) => (end = () => resolve(null)))
  locks?.request(name, () => {
    line.postMessage(null)
    sharing.check()
    return ended
  })
  return end
}

if (line) line.onmessage = sharing.check
