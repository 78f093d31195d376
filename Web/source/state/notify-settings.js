// The account's notification settings, as the server has them. Other devices may change them at any time.

import { changed } from "./changes.js"
import { channels, counts } from "./channel.js"
import { get, patch } from "./rest.js"

const path = "/v1/users/me/settings"
let turn = 0

export const notifySettings = {
  /** The `notifications` object of the settings, or null before the first answer. */
  current: null,

  async fetch() {
    await take(get(path))
  },

  /** `notifications` is a JSON Merge Patch. */
  async change(notifications) {
    await take(patch(path, { notifications }))
  },

  /** The channel's own level, or null where it follows the account. */
  levelOf(channel) {
    return this.current?.channels[channel.id]?.level ?? (channel.muted ? "none" : null)
  },
}

async function take(request) {
  const asked = (turn += 1)
  const { notifications } = await request
  if (asked !== turn && notifySettings.current) return // A later request has the newer state.
  notifySettings.current = notifications
  changed(notifySettings)
  for (const channel of channels.values()) {
    const muted = notifications.channels[channel.id]?.muted ?? false
    if (channel.muted === muted) continue
    channel.muted = muted
    for (const thing of [channel, channels, counts]) changed(thing)
  }
}
