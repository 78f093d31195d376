// @ts-check
// Retention deletes messages without an event, so the device applies the rule to its own copies, also offline.
// It does not notice a shorter period that was set and lifted again while the device was away.

import { changed } from "./changes.js"
import { channels } from "./channel.js"
import { serverNow } from "./server-clock.js"

const day = 86_400_000

/** @typedef {{ days: number | null, days_min: number | null, days_max: number | null }} Rule */

/**
 * The workspace's rule, once a node has told it.
 * @type {{ rule: Rule | null }}
 */
export const retention = { rule: null }

/** @param {Rule | undefined} rule A node of an older release gives none. */
export function learnRetention(rule) {
  if (!rule) return
  retention.rule = rule
  changed(retention)
  applyRetention()
}

export function applyRetention() {
  const { rule } = retention
  if (!rule) return
  const midnight = Math.floor(serverNow() / day) * day
  for (const channel of channels.values()) {
    const days = Math.min(
      Math.max(channel.retention_days ?? rule.days ?? Infinity, rule.days_min ?? 0),
      rule.days_max ?? Infinity,
    )
    if (channel.pages.expire(Math.max(midnight - days * day, 0))) changed(channel)
  }
}
