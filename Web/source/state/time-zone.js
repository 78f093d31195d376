// Sets the profile's time zone from the browser: when the profile has none, and when this device moves to another zone.
// A zone that the user chose therefore stays, even if another device is in a different one.

import { me, people } from "./people.js"
import { patch } from "./rest.js"

const storageKey = "roost.zone"

export async function reportTimeZone() {
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone
  const last = localStorage.getItem(storageKey) ?? zone
  // Nodes of an older release send no `time_zone` at all.
  if (me.time_zone === null || (me.time_zone && last !== zone)) {
    people.learn(await patch("/v1/users/me", { time_zone: zone }))
  }
  localStorage.setItem(storageKey, zone)
}
