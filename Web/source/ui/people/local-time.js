// @ts-check
// The time of day where a person is.

import { changed } from "../../state/changes.js"
import { phrases } from "../../phrases.js"
import { clockTime } from "../widgets/times.js"

/** Watch it to keep a local time current. */
export const clock = {}
setInterval(() => changed(clock), 20_000)

/**
 * "" if the person has no time zone, or one that this browser does not know.
 * @param {{ time_zone?: any, deactivated_at?: string | null }} person
 */
export function localTime({ time_zone, deactivated_at }) {
  if (!time_zone || deactivated_at) return ""
  try {
    return phrases.localTime(clockTime(Date.now(), time_zone))
  } catch (error) {
    if (error instanceof RangeError) return ""
    throw error
  }
}
