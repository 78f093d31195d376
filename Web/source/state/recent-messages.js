// @ts-check
// A busy node sends a notification without its message. The channel's event has usually brought that a moment before.

/** @import { Message } from "../../types/api.js" */

const keptMax = 200

/** @type {Map<string, Message>} */
const kept = new Map()

export const recentMessages = {
  /** @param {{ message_id?: string }} entry */
  of: ({ message_id = "" }) => kept.get(message_id),

  /** Call it when events may have been missed. */
  forget: () => kept.clear(),

  /** @param {{ type: string, message?: Message }} frame */
  hear({ type, message }) {
    if (type === "channel.reset" || type === "channel.left") kept.clear()
    if (!message) return
    if (type === "message.created") kept.set(message.id, message)
    else kept.delete(message.id)
    if (kept.size > keptMax) kept.delete(String(kept.keys().next().value))
  },
}
