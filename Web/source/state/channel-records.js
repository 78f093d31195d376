// How channels lie in the store. A channel that changes gets a record of its own, with its messages if it belongs on the
// device. The browser reads a thousand records slowly, so from time to time all others are packed into one.
//
// Every stored message is in its channel's record, with the cursor up to which it is current. Each removal therefore has one rule:
// - The event of a deletion, redaction or erasure replaces the message. A channel that has moved on and is not resumed drops all
//   its messages.
// - For a lost channel, its record and its entries of the Inbox are deleted.
// - `retention.js` applies retention each minute, also offline.
// - The session's end, another account and a restore delete all messages and pictures. Offline, the session ends at
//   `session_expires_at`.
// - A refused write, as on a full disk, deletes them too, and nothing is cached until the next visit.

import { contained } from "./contained.js"
import { Channel, channels } from "./channel.js"
import { conversationsOnDevice } from "./on-device.js"
import { people } from "./people.js"
import { tabs } from "./tabs.js"

const packKey = "channels"
const prefix = "chn_"
const singlesMax = 50 // Without messages.

const singles = new Set() // ids of the channels that have a record of their own
let withMessages = new Set() // those of them that have messages in it

/** The channels of the stored log. A channel's own record is newer than the pack. */
export function storedChannels(log) {
  const found = new Map()
  for (const fields of JSON.parse(log.get(packKey) ?? "[]")) found.set(fields.id, new Channel(fields))
  for (const [id, record] of log) {
    if (!id.startsWith(prefix)) continue
    singles.add(id)
    if (record.copy || record.pages.length) withMessages.add(id)
    // The server has the channel of a record that cannot be read.
    contained(() => found.set(id, Channel.from(record)), () => found.delete(id))
  }
  return found.values()
}

/** What to write after these channels have changed, come or gone: entries for one transaction. */
export function entriesFor(ids) {
  const chosen = new Set(conversationsOnDevice().filter(({ pages }) => pages.isUsed).map(({ id }) => id))
  const entry = (id) => [id, channels.get(id)?.record(chosen.has(id)) ?? null]
  // The tab with the socket hears the same events and has fetched more. Another adds only what the user has read in it.
  if (!tabs.leads) {
    return ids.filter((id) => !channels.has(id) || (chosen.has(id) && channels.get(id).pages.usedAt)).map(entry)
  }
  const moved = [...chosen, ...withMessages].filter((id) => chosen.has(id) !== withMessages.has(id))
  const due = [...new Set([...ids, ...moved])]
  withMessages = chosen
  for (const id of due) singles.add(id)
  if (due.every((id) => channels.has(id)) && singles.size - chosen.size <= singlesMax) return due.map(entry)
  singles.clear()
  for (const id of chosen) singles.add(id)
  return [[IDBKeyRange.bound(prefix, `${prefix}\uffff`), null], [packKey, pack()], ...[...chosen].map(entry)]
}

function pack() {
  // The sidebar sorts a list that is in order in one pass.
  const all = people.outOfSight(() => [...channels.values()].sort((one, other) => one.title.localeCompare(other.title)))
  return JSON.stringify(all.map(({ outline }) => outline))
}
