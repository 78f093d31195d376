// @ts-check
// A `presence.watch` replaces the socket's last one, so the tab that has the socket asks for what all tabs watch.

/** @typedef {{ user_ids: string[], channel_ids?: string[] }} Watch */

export const watchedMax = 1000

/**
 * By the id of each other tab, and "" for this one. The newest is last.
 * @type {Map<string, Watch>}
 */
export const watches = new Map()

/**
 * Records a tab's watch, and returns that of all tabs. At the node's limit, the newest watches count.
 * @param {string} tab
 * @param {Watch} watch
 * @returns {Watch}
 */
export function joinWatches(tab, watch) {
  watches.delete(tab)
  const all = [...watches.set(tab, watch).values()].reverse()
  /** @param {keyof Watch} field */
  const union = (field) => [...new Set(all.flatMap((each) => each[field] ?? []))].slice(0, watchedMax)
  // A tab of 0.9.0 names no channels, and expects the typing of all.
  const channel_ids = all.every((each) => each.channel_ids) ? union("channel_ids") : undefined
  return { ...watch, user_ids: union("user_ids"), channel_ids }
}
