// @ts-check
// A public channel can be read without joining it.

import { Channel } from "../../state/channel.js"
import { get } from "../../state/rest.js"

/**
 * Rejects with a Problem if the user may not read it.
 * @param {string} id
 */
export async function visitedChannel(id) {
  const fields = await get(`/v1/channels/${id}`)
  return new Channel({ ...fields, read_seq: fields.seq, unread: 0, mentions: 0 })
}
