// What a file is, in a few letters and numbers.

import { locale, phrases } from "../../phrases.js"
import { element } from "../widgets/element.js"

const units = ["byte", "kilobyte", "megabyte", "gigabyte", "terabyte"]
const formats = units.map((unit) => {
  const unitDisplay = unit === "byte" ? "long" : "short" // Only the long form has a plural.
  return new Intl.NumberFormat(locale, { style: "unit", unit, unitDisplay, maximumSignificantDigits: 3 })
})

export function sizeOf({ size }) {
  const step = Math.min(Math.floor(Math.log10(Math.max(size, 1)) / 3), units.length - 1)
  return formats[step].format(size / 1000 ** step)
}

/** For a message without words. */
export const fileNames = (files = []) =>
  files.map(({ name, deleted }) => deleted ? phrases.deletedFile : name).join(", ")

/** The ending of its name, which says more to people than a content type. */
export function badge({ name }) {
  const ending = name.match(/\.([a-z0-9]{1,4})$/i)?.[1].toUpperCase() ?? ""
  return element("span.file-badge", { "aria-hidden": "true" }, ending)
}

const shown = /^image\/(png|jpeg|gif|webp|avif|heic|bmp)$/

/** Pictures have a place in the log before they are loaded, so their size must be known. Nodes give others to be saved only. */
export const isPicture = ({ content_type, width }) => shown.test(content_type) && width > 0

/** The forms in which a picture can be shown, the smaller first. Most browsers cannot decode HEIC. */
export const formsOf = ({ content_type }) => content_type === "image/heic" ? ["thumbnail"] : ["thumbnail", "download"]

/** Why one can not have a file, in the person's language. */
export const reasonOf = (problem) =>
  ({
    infected: phrases.infected,
    not_found: phrases.fileIsGone,
    scanning: phrases.beingChecked,
    unscanned: phrases.notChecked,
  })[problem.code] ?? problem.message
