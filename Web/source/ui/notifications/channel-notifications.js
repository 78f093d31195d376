// The notification level of one channel.

import { notifySettings } from "../../state/notify-settings.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { offerNotifications } from "./alerts.js"
import { openMenu } from "../widgets/popover.js"

export async function openNotifyMenu(button, channel) {
  if (!notifySettings.current && (await attempt(notifySettings.fetch())) === undefined) return
  const own = notifySettings.levelOf(channel)
  const { level: general } = notifySettings.current
  // Every direct message notifies, unless the level is `none`.
  const levels = channel.isDirect
    ? { mentions: phrases.notifyAll, none: phrases.notifyNothing }
    : { all: phrases.notifyAll, mentions: phrases.notifyOnlyMentions, none: phrases.notifyNothing }
  const shown = (level) => (level === "all" && channel.isDirect ? "mentions" : level)
  const choices = [[null, phrases.notifyDefault(levels[shown(general)])], ...Object.entries(levels)]
  openMenu(
    button,
    phrases.notifications,
    choices.map(([level, text]) => ({ text, isChosen: level === shown(own), act: () => choose(channel, level) })),
  )
}

async function choose(channel, level) {
  const muted = level === "none" && channel.muted
  const saved = await change(channel, level ? { level, muted } : null)
  if (saved !== undefined && level === "all") offerNotifications()
}

/** A channel's own level would go on notifying, so muting removes it. */
export const toggleMute = (channel) => change(channel, channel.muted ? null : { muted: true, level: null })

const change = (channel, override) => attempt(notifySettings.change({ channels: { [channel.id]: override } }))
