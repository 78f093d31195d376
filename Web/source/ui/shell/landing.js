// Where a person starts when the URL names no page.

import { about } from "../../state/about.js"
import { channels } from "../../state/channel.js"
import { me } from "../../state/people.js"

const place = "roost.place"

/** Set-up saves the name last, so a workspace without a name has not finished it. */
export const canSetUp = () => me.role === "admin" && about.name === ""

export const rememberPlace = (channelId) => localStorage.setItem(place, `c/${channelId}`)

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
