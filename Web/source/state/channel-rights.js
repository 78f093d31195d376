// @ts-check
// What a channel's rights leave to the user, at once and for every redraw. The server still decides.

import { changed } from "./changes.js"
import { channels } from "./channel.js"
import { me } from "./people.js"
import { get } from "./rest.js"

/** @import { Channel } from "../../types/api.js" */
/** @typedef {Channel & { isOwned?: boolean }} Place */

/** Each channel's latest request for the user's role in it. Only restricted channels need one. */
const requests = new WeakMap()

/** @param {Place} channel */
export const forgetRole = (channel) => requests.delete(channel)

/**
 * If the result turns out to be wrong, `changed(channel)` follows.
 * @param {any} channel
 * @param {"post" | "reply" | "add"} action
 */
export function allows(channel, action) {
  if (channel[`${action}_right`] !== "owners" || (action !== "add" && channel.poster_ids.includes(me.id))) return true
  if (me.role === "admin" || (me.role === "moderator" && channel.type === "public")) return true
  if (me.role === "guest" || !channels.has(channel.id)) return false
  if (!requests.has(channel)) readRole(channel)
  return channel.isOwned ?? channel.created_by === me.id
}

/** @param {Place} channel */
async function readRole(channel) {
  const request = get(`/v1/channels/${channel.id}/members/${me.id}`)
  requests.set(channel, request)
  const member = await request.catch(() => void setTimeout(forgetRole, 30_000, channel))
  if (requests.get(channel) !== request) return
  // In doubt the user may try.
  channel.isOwned = member ? member.role === "owner" : channel.isOwned ?? true
  changed(channel)
}
