// Ends this browser's push subscription when its user signs out.

/** Holds the id of this browser's device, or "off" if the user has removed it. */
export const deviceKey = "roost.push"

const timeout = 1_000

export async function unsubscribe() {
  const registration = await navigator.serviceWorker?.getRegistration()
  await (await registration?.pushManager?.getSubscription())?.unsubscribe()
}

/** The server drops the device with its session. This covers a sign-out without a network, and what is still on screen. */
export async function forgetPush() {
  const wasSubscribed = localStorage.getItem(deviceKey) !== null
  localStorage.removeItem(deviceKey)
  const steps = [closeNotifications(), navigator.clearAppBadge?.(), wasSubscribed && unsubscribe()]
  // The browser may wait for its push service, which must not hold up signing out.
  await Promise.race([Promise.allSettled(steps), new Promise((resolve) => setTimeout(resolve, timeout))])
}

async function closeNotifications() {
  const registration = await navigator.serviceWorker?.getRegistration()
  for (const notification of (await registration?.getNotifications?.()) ?? []) notification.close()
}
