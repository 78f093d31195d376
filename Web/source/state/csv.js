// @ts-check
// Tables as CSV (RFC 4180) that is safe to open in a spreadsheet.

/** @typedef {string | number | boolean | null | undefined} Cell */

// A spreadsheet runs a cell that starts with one of these signs. With other regional settings it also starts a cell after
// a semicolon, a tab or a line break, whatever the quotes say.
const formulaStart = /(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g

/** @param {Cell} cell */
const encode = (cell) =>
  typeof cell === "string" ? `"${cell.replace(formulaStart, "$1'").replaceAll('"', '""')}"` : String(cell ?? "")

/**
 * Without the byte order mark, Excel would not read it as UTF-8.
 * @param {Cell[][]} rows
 */
export const csvOf = (rows) => `\ufeff${rows.map((cells) => `${cells.map(encode).join(",")}\r\n`).join("")}`
