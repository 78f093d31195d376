// The question before a message notifies a large channel with `@channel`, `@all` or `@here`.
// Edits, forwards and scheduled messages do not ask. A member is asked even if the workspace denies them the right.

import { me } from "../../state/people.js"
import { get, post } from "../../state/rest.js"
import { managesChannel } from "../../state/rights.js"
import { phrases } from "../../all-phrases.js"
import { channelCard } from "../channels/channel-card.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"

const hereMax = 1_000 // The server notifies no more for `@here`.

/** "channel" or "here", as the server reads the text. Null for neither, or if the user is known to lack the right. */
export async function actualBroadcast(channel, text) {
  const [{ parsed }, isAllowed] = await Promise.all([
    post("/v1/markdown", { channel_id: channel.id, text }),
    mayBroadcast(channel),
  ])
  if (!isAllowed) return null
  if (parsed.mentions_channel) return "channel"
  return parsed.entities.some(({ type }) => type === "broadcast") ? "here" : null
}

/** Only administrators can read the workspace's setting. */
async function mayBroadcast(channel) {
  if (me.role === "guest") return false
  const right = channel.mention_right ?? (me.role === "admin" ? (await get("/v1/admin/settings")).mention_right : null)
  return right === "owners" ? await managesChannel(channel) : right !== "nobody"
}

export function confirmBroadcast(channel, kind) {
  const { member_count } = channel
  const texts = phrases.broadcast
  const isHere = kind === "here"
  return confirm({
    title: isHere ? texts.hereTitle : texts.channelTitle,
    object: channelCard(channel),
    text: isHere ? texts.here(member_count) : texts.channel(member_count),
    content: isHere && member_count > hereMax && element("p", {}, texts.hereLimit(hereMax)),
    verb: phrases.send,
    isGrave: false,
    autofocus: false,
  })
}
