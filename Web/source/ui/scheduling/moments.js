// @ts-check
// Times in the near future, which menus offer.

import { clockTime, dateOf, isSameDay, tomorrowAt } from "../widgets/times.js"
import { phrases } from "../../all-phrases.js"
import { locale } from "../../phrases.js"

const week = 7 * 86_400_000

/** @param {number} minutes */
export const inMinutes = (minutes) => new Date(Date.now() + minutes * 60_000)

/** @param {number} hour */
export function nextMondayAt(hour) {
  const time = tomorrowAt(hour)
  time.setDate(time.getDate() + (8 - time.getDay()) % 7)
  return time
}

/**
 * "3:00 PM", "tomorrow, 9:00 AM", "Monday, 9:00 AM", or a date and a time.
 * @param {Date | string} when
 */
export function moment(when) {
  const time = new Date(when)
  if (isSameDay(time, Date.now())) return clockTime(time)
  const day = isSameDay(time, tomorrowAt(0))
    ? new Intl.RelativeTimeFormat(locale, { numeric: "auto" }).format(1, "day")
    : time.getTime() < new Date().setHours(0, 0, 0, 0) + week
    ? time.toLocaleDateString(locale, { weekday: "long" })
    : dateOf(time)
  return phrases.dayAndTime(day, clockTime(time))
}
