// @ts-check
// The Markdown of the manual, and where its links lead. It knows only what those pages use; messages are parsed by the server.
// A path is relative to docs/, as `guide/calls.md`.

/**
 * @typedef {{ type: "heading", level: number, text: string } | { type: "paragraph" | "code", text: string } |
 *   { type: "list", isOrdered: boolean, items: Block[][] } | { type: "table", rows: string[][] }} Block
 * @typedef {string | { type: "code" | "strong" | "em", spans: Span[] } | { type: "link", target: string, spans: Span[] } |
 *   { type: "image", target: string, text: string }} Span
 */

export const runbookPath = "../RUNBOOK.md"

const itemStart = /^(-|\d+\.) /
const blockStart = /^\s*(#+ |```|\||(-|\d+\.) |$)/

/** @param {string} line */
const indentOf = (line) => line.length - line.trimStart().length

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
    const [text, indent] = [lines[at].trim(), indentOf(lines[at])]
    const [, signs, title] = text.match(/^(#+) (.*)/) ?? []
    const marker = text.match(itemStart)?.[0]
    if (!text || /^<!--.*-->$/.test(text)) at += 1
    else if (signs) {
      blocks.push({ type: "heading", level: signs.length, text: title })
      at += 1
    } else if (text.startsWith("```")) {
      const code = take((line) => line.trim() !== "```").slice(1).map((line) => line.slice(indent))
      blocks.push({ type: "code", text: code.join("\n") })
      at += 1
    } else if (text.startsWith("|")) {
      blocks.push({ type: "table", rows: take((line) => line.trim().startsWith("|")).toSpliced(1, 1).map(cellsOf) })
    } else if (marker) {
      const [, ...rest] = take((line) => !line || indentOf(line) > indent)
      const item = blocksOf([text.slice(marker.length), ...rest])
      const [last, isOrdered] = [blocks.at(-1), marker !== "- "]
      if (last?.type === "list" && last.isOrdered === isOrdered) last.items.push(item)
      else blocks.push({ type: "list", isOrdered, items: [item] })
    } else {
      const paragraph = take((line) => !blockStart.test(line)).map((line) => line.trim())
      blocks.push({ type: "paragraph", text: paragraph.join(" ") })
    }
  }
  return blocks
}

/** @param {string} line */
const cellsOf = (line) => line.split(/(?<!\\)\|/).slice(1, -1).map((cell) => cell.trim().replaceAll("\\|", "|"))

const span = /(\\[*_`[\]\\]|``.+?``|`[^`]+`|\*\*.+?\*\*|\*\w[^*]*\*|!?\[[^\]]+\]\([^)]+\))/

/**
 * @param {string} text
 * @returns {Span[]}
 */
export const spansOf = (text) =>
  text.split(span).map((part, index) => (index % 2 ? spanOf(part) : part)).filter(Boolean)

/**
 * @param {string} part
 * @returns {Span}
 */
function spanOf(part) {
  if (part.startsWith("\\")) return part.slice(1)
  if (part.startsWith("``")) return { type: "code", spans: [part.slice(2, -2).trim()] }
  if (part.startsWith("`")) return { type: "code", spans: [part.slice(1, -1)] }
  if (part.startsWith("**")) return { type: "strong", spans: spansOf(part.slice(2, -2)) }
  if (part.startsWith("*")) return { type: "em", spans: [part.slice(1, -1)] }
  const [text, target] = part.slice(part.indexOf("[") + 1, -1).split("](")
  return part.startsWith("!") ? { type: "image", target, text } : { type: "link", target, spans: spansOf(text) }
}

/**
 * The fragment that links to a heading.
 * @param {string} title
 */
export const anchorOf = (title) => title.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-")

/**
 * The path of a file that a page names, or "" if it is outside the manual.
 * @param {string} path
 * @param {string} file
 */
export function resolve(path, file) {
  const href = URL.parse(file, `file:///docs/${path}`)?.href
  return href === "file:///RUNBOOK.md" ? runbookPath : href?.match(/^file:\/\/\/docs\/([\w./-]+)$/)?.[1] ?? ""
}

/**
 * Its name among the client's files.
 * @param {string} path
 */
export const fileOf = (path) => `manual/${path.replace(/^(admin|\.\.)\//, "")}`

/**
 * The address of a link on the page at `path`, or null if the client cannot show its target to this reader.
 * @param {string} path
 * @param {string} target
 * @param {boolean} isAdmin
 */
export function linkOf(path, target, isAdmin) {
  if (target.startsWith("https://")) return target
  const [file, section] = target.split("#")
  const [, folder, name] =
    resolve(path, file).match(/^(guide\/|admin\/|tutorials\/|\.\.\/|(?=concepts\.))([\w-]+)\.md$/) ?? []
  if (folder === "guide/") return `#/help${name === "README" ? "" : `/${name}`}${section ? `?section=${section}` : ""}`
  if (!name || !isAdmin) return null
  return `#/admin/manual?page=${folder === "admin/" ? "" : `../${folder}`}${name}${
    section ? `&section=${section}` : ""
  }`
}
