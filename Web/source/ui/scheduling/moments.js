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
 * When it is next this hour in a time zone, or null for a zone that this browser does not know.
 * @param {number} hour
 * @param {string} timeZone
 */
export function nextInZone(hour, timeZone) {
  const quarter = 15 * 60_000 // Every zone is a whole number of these from UTC.
  const first = Math.ceil((Date.now() + 60_000) / quarter) * quarter
  try {
    const format = new Intl.DateTimeFormat("en-GB", { timeZone, timeStyle: "short" })
    const times = Array.from({ length: 25 * 4 }, (_, index) => new Date(first + index * quarter))
    return times.find((time) => format.format(time) === `${String(hour).padStart(2, "0")}:00`) ?? null
  } catch (error) {
    if (error instanceof RangeError) return null
    throw error
  }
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
