// @ts-check
// The changes of a channel that its history shows as lines: names, topics, members and bookmarks. The newest come with the
// overview, and older ones when their part of the history is drawn.

import { changed } from "./changes.js"
import { people } from "./people.js"
import { get } from "./rest.js"

/** @typedef {{ id: string }} Channel */
/**
 * @typedef {{
 *   seq: number, at: string, type: string, actor_id: string, user_id: string | null, text: string, previous: string,
 * }} Change
 */
/** @typedef {Change & { user_ids: string[] }} Line */
/** @typedef {{ changes: Change[], known: number[][], lines: Map<string, Line>, pausedUntil: number }} Log */

/** A line names this many people, and counts the others. */
export const namedMax = 3
const pageLength = 200
const runMilliseconds = 600_000
const retryDelay = 30_000

/** @type {WeakMap<Channel, Log>} */
const logs = new WeakMap()

/**
 * Takes a response: all changes from its oldest up to `before`.
 * @param {Channel} channel
 * @param {{ items: Change[], has_more: boolean }} page
 */
export async function takeChanges(channel, { items, has_more }, before = Infinity) {
  const oldestFirst = items.toReversed()
  const named = runsOf(oldestFirst).flatMap((run) => [run[0].actor_id, ...usersOf(run).slice(0, namedMax)])
  await people.know(named)
  const log = logs.get(channel) ?? { changes: [], known: [], lines: new Map(), pausedUntil: 0 }
  const from = has_more ? oldestFirst[0].seq : 0
  // More changes than one response holds may have come since the last.
  if (before === Infinity) log.known = log.known.map(([first, end]) => [first, Math.min(end, lastSeq(log) + 1)])
  const others = log.changes.filter(({ seq }) => seq < from || seq >= before)
  log.changes = [...others, ...oldestFirst].sort((one, other) => one.seq - other.seq)
  log.known = [...log.known.filter(([first, end]) => first < from || end > before), [from, before]]
  logs.set(channel, log)
}

/** @param {Log} log */
const lastSeq = ({ changes }) => changes.at(-1)?.seq ?? 0

/** @param {Change[]} run */
const usersOf = (run) => run.flatMap(({ user_id }) => user_id ?? [])

/**
 * People whom one person adds or removes in one go share a line.
 * @param {Change[]} changes
 */
function runsOf(changes) {
  /** @type {Change[][]} */
  const runs = []
  /** @param {Change} change */
  const isAboutOthers = ({ user_id, actor_id }) => user_id !== null && user_id !== actor_id
  for (const change of changes) {
    const first = runs.at(-1)?.[0]
    const continues = first?.type === change.type && first.actor_id === change.actor_id && isAboutOthers(first) &&
      isAboutOthers(change) && Date.parse(change.at) - Date.parse(first.at) < runMilliseconds
    if (continues) runs[runs.length - 1].push(change)
    else runs.push([change])
  }
  return runs
}

/**
 * The lines strictly between two seqs, oldest first. If some are missing, `changed(channel)` follows.
 * @param {Channel} channel
 * @param {number} after
 * @param {number} before
 * @returns {Line[]}
 */
export function changesBetween(channel, after, before) {
  const log = logs.get(channel)
  if (!log || before <= after + 1) return []
  const changes = log.changes.filter(({ seq }) => seq > after && seq < before)
  const missing = firstMissing(log, before)
  if (missing > after && changes.length < pageLength) readOlder(channel, log, missing + 1)
  return runsOf(changes).map((run) => {
    const key = `${run[0].seq} ${run.length} ${run[0].at}`
    const line = log.lines.get(key) ?? { ...run[0], user_ids: [...new Set(usersOf(run))] }
    log.lines.set(key, line)
    return line
  })
}

/**
 * The highest seq below `before` of which it is not known whether it is a change.
 * @param {Log} log
 * @param {number} before
 */
function firstMissing({ known }, before) {
  let reached = before
  for (const [from, end] of known.toSorted((one, other) => other[0] - one[0])) {
    if (from < reached && end >= reached) reached = from
  }
  return reached - 1
}

/**
 * @param {Channel} channel
 * @param {Log} log
 * @param {number} before
 */
async function readOlder(channel, log, before) {
  if (log.pausedUntil > Date.now()) return
  log.pausedUntil = Infinity
  try {
    await takeChanges(channel, await get(`/v1/channels/${channel.id}/changes`, { before, limit: pageLength }), before)
    log.pausedUntil = 0
    changed(channel)
  } catch {
    // The messages are readable without these lines, and an outage has its own notice.
    log.pausedUntil = Date.now() + retryDelay
  }
}
