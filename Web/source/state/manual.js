// @ts-check
// The Markdown of the manual as blocks. It knows only what those pages use; messages are parsed by the server.

/**
 * @typedef {{ type: "heading", level: number, text: string } | { type: "paragraph" | "code", text: string } |
 *   { type: "list", isOrdered: boolean, items: Block[][] } | { type: "table", rows: string[][] }} Block
 */

const itemStart = /^(-|\d+\.) /
const blockStart = /^(#+ |```|\||(-|\d+\.) |$)/

/**
 * @param {string[]} lines
 * @returns {Block[]}
 */
export function blocksOf(lines) {
  /** @type {Block[]} */
  const blocks = []
  let at = 0
  /**
   * This line, and those after it that pass the test.
   * @param {(line: string) => boolean} continues
   */
  function take(continues) {
    const start = at
    do at += 1
    while (at < lines.length && continues(lines[at]))
    return lines.slice(start, at)
  }

  while (at < lines.length) {
    const [, signs, title] = lines[at].match(/^(#+) (.*)/) ?? []
    const marker = lines[at].match(itemStart)?.[0]
    if (!lines[at]) at += 1
    else if (signs) {
      blocks.push({ type: "heading", level: signs.length, text: title })
      at += 1
    } else if (lines[at].startsWith("```")) {
      blocks.push({ type: "code", text: take((line) => line !== "```").slice(1).join("\n") })
      at += 1
    } else if (lines[at].startsWith("|")) {
      blocks.push({ type: "table", rows: take((line) => line.startsWith("|")).toSpliced(1, 1).map(cellsOf) })
    } else if (marker) {
      const [first, ...rest] = take((line) => !line || line.startsWith(" "))
      const indent = new RegExp(`^ {1,${marker.length}}`)
      const item = blocksOf([first.slice(marker.length), ...rest.map((line) => line.replace(indent, ""))])
      const [last, isOrdered] = [blocks.at(-1), marker !== "- "]
      if (last?.type === "list" && last.isOrdered === isOrdered) last.items.push(item)
      else blocks.push({ type: "list", isOrdered, items: [item] })
    } else blocks.push({ type: "paragraph", text: take((line) => !blockStart.test(line)).join(" ") })
  }
  return blocks
}

/** @param {string} line */
const cellsOf = (line) => line.split(/(?<!\\)\|/).slice(1, -1).map((cell) => cell.trim().replaceAll("\\|", "|"))

/**
 * The fragment that links to a heading.
 * @param {string} title
 */
export const anchorOf = (title) => title.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-")
