// Where a person starts when the URL names no page.

import { about } from "../../state/about.js"
import { channels } from "../../state/channel.js"
import { me } from "../../state/people.js"
import { route } from "./route.js"

const place = "roost.place"

/** Set-up saves the name last, so a workspace without a name has not finished it. */
export const canSetUp = () => me.role === "admin" && about.name === ""

export const rememberPlace = (channelId) => localStorage.setItem(place, `c/${channelId}`)

const wayBackKey = () => `roost.way-back.${me.id}`

/** Notes where this tab is, unless that is Settings, Administration, Help or a page that they lead to. */
export function rememberWayBack() {
  if (["settings", "admin", "help", "app-settings", "webhooks", "setup", "join"].includes(route.page)) return
  // Without the linked message, a channel opens where it was left.
  sessionStorage.setItem(wayBackKey(), route.seq ? `#/c/${route.channelId}` : location.hash)
}

export const wayBack = () => sessionStorage.getItem(wayBackKey()) || "#/"

/** The last channel that was open, or else the oldest one, which is usually #general. */
export function landing() {
  const all = [...channels.values()]
  const isUnused = all.every(({ name, member_count, seq }) => name === "general" && member_count === 1 && seq <= 2)
  if (canSetUp() && isUnused) return "setup"
  const last = localStorage.getItem(place)
  if (channels.has(last?.slice(2))) return last
  const open = all.filter((channel) => !channel.isDirect && !channel.archived_at)
  const [oldest] = open.sort((one, other) => one.created_at.localeCompare(other.created_at))
  return oldest ? `c/${oldest.id}` : "browse"
}
