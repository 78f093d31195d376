// @ts-check
// "Seen" below the user's own last message in a direct conversation.

import { watch } from "../../state/changes.js"
import { outbox } from "../../state/outbox.js"
import { me, people } from "../../state/people.js"
import { preferences } from "../../state/preferences.js"
import { readSeen, seenBy, showsSeen } from "../../state/seen.js"
import { connection } from "../../state/socket.js"
import { locale, phrases } from "../../phrases.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"

/** @import { Message } from "../../../types/api.js" */

/** @param {any} channel */
export function seenLine(channel) {
  const line = element("p.seen", { role: "status" })
  let isCurrent = false
  watch([channel, preferences, connection, outbox], line, () => {
    const isLive = showsSeen(channel) && connection.state === "live"
    if (isLive && !isCurrent) readSeen(channel)
    isCurrent = isLive
    line.hidden = !showsSeen(channel)
    const text = textOf(channel)
    if (text !== line.textContent) line.replaceChildren(...text ? [icon("checkAll"), element("span", {}, text)] : [])
  })
  return line
}

/** @param {any} channel */
function textOf(channel) {
  /** @type {[number, Message[]][]} */
  const pages = channel.pages.last(channel.seq)
  const last = pages.flatMap(([, messages]) => messages)
    .findLast(({ deleted_at, thread_id, also_in_channel }) => !deleted_at && (!thread_id || also_in_channel))
  if (!last || last.user_id !== me.id || outbox.of(channel.id).length) return ""
  const names = seenBy(channel, last.seq).map((id) => people.distinctName(people.get(id)))
  if (!names.length) return ""
  return channel.others.length > 1 ? phrases.seenBy(new Intl.ListFormat(locale).format(names)) : phrases.seenMark
}
