// @ts-check
// One page of the manual, for Help and for Administration. Pages and images come from the node when they are opened.

import { anchorOf, blocksOf, fileOf, linkOf, resolve, spansOf } from "../../state/manual.js"
import { me } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { notLoaded } from "../admin/paged-list.js"
import { fileAddress } from "../shell/install.js"
import { element } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { loadStyle } from "../widgets/style-sheet.js"

/** @import { Block, Span } from "../../state/manual.js" */

loadStyle("manual")

/**
 * Its parent must be the element that scrolls.
 * @param {string} path below docs/
 * @param {string} [section]
 */
export function manualView(path, section) {
  const made = element("article.manual", { "aria-busy": "true", onclick })

  async function load() {
    const text = await read(path).catch(() => undefined)
    made.ariaBusy = null
    if (text === undefined) return made.replaceChildren(element("ul", {}, notLoaded(load)))
    if (text === null) {
      return made.replaceChildren(emptyState({ title: phrases.thereIsNothing, text: phrases.wrongAddress }))
    }
    Object.assign(made, { lang: "en", dir: "ltr" })
    made.replaceChildren(...blocksOf(text.split("\n")).map((block) => draw(block, path)))
    if (made.isConnected) showPlace(made, section)
  }

  /** @param {Event} event */
  function onclick({ target }) {
    const link = target instanceof Element && target.closest("a")
    if (!link) return
    // A link to the current address causes no navigation.
    if (link.href === location.href) headingOf(made, section)?.scrollIntoView()
    else history.replaceState({ ...history.state, manualTop: made.parentElement?.scrollTop }, "")
  }

  load()
  return made
}

/**
 * Null if the node has no such page.
 * @param {string} path
 */
async function read(path) {
  if (!path) return null
  const response = await fetch(fileAddress(fileOf(path)))
  // Help asks only for pages that exist. During an upgrade, an older node may lack them, and another try may work.
  if (response.status === 404 && !path.startsWith("guide/")) return null
  if (!response.ok) throw new Error(`${path} got ${response.status}`)
  return response.text()
}

/**
 * @param {HTMLElement} article
 * @param {string} [section]
 */
const headingOf = (article, section) => section ? article.querySelector(`#manual-${CSS.escape(section)}`) : null

/**
 * Scrolls to the section, or after Back to where the reader followed a link.
 * @param {HTMLElement} article
 * @param {string} [section]
 */
function showPlace(article, section) {
  const [column, heading, top] = [article.parentElement, headingOf(article, section), history.state?.manualTop]
  if (!column) return
  const scroll = () => (top === undefined ? heading?.scrollIntoView() : (column.scrollTop = top))
  scroll()
  // Markdown gives no sizes, so each image that arrives moves the text.
  const untouched = new AbortController()
  article.addEventListener("load", scroll, { capture: true, signal: untouched.signal })
  for (const type of ["wheel", "pointerdown", "keydown"]) {
    column.addEventListener(type, () => untouched.abort(), { passive: true, signal: untouched.signal })
  }
  // The link that led here is gone, and with it the focus.
  const start = heading ?? article.firstElementChild
  if (start instanceof HTMLElement && document.activeElement?.contains(article)) start.focus({ preventScroll: true })
}

/**
 * @param {Block} block
 * @param {string} path
 * @returns {HTMLElement}
 */
function draw(block, path) {
  /** @param {string} text */
  const inline = (text) => drawSpans(spansOf(text), path)
  switch (block.type) {
    case "heading":
      return element(`h${block.level + 1}`, { id: `manual-${anchorOf(block.text)}`, tabindex: -1 }, inline(block.text))
    case "paragraph":
      return element("p", {}, inline(block.text))
    case "code":
      return element("pre", {}, block.text)
    case "list": {
      const items = block.items.map((item) => element("li", {}, item.map((each) => draw(each, path))))
      return element(block.isOrdered ? "ol" : "ul", {}, items)
    }
    case "table": {
      const rows = block.rows.map((cells, index) =>
        element("tr", {}, cells.map((cell) => element(index || !cell ? "td" : "th", {}, inline(cell))))
      )
      return element("table", {}, rows)
    }
  }
}

/**
 * A link that the reader cannot follow keeps its text.
 * @param {Span[]} spans
 * @param {string} path
 * @returns {Array<Node | string>}
 */
function drawSpans(spans, path) {
  return spans.flatMap((span) => {
    if (typeof span === "string") return [span]
    if (span.type === "image") {
      return [element("img", { src: fileAddress(fileOf(resolve(path, span.target))), alt: span.text })]
    }
    const content = drawSpans(span.spans, path)
    if (span.type !== "link") return [element(span.type, {}, content)]
    const href = linkOf(path, span.target, me.role === "admin")
    if (!href) return content
    return [element("a", href.startsWith("#") ? { href } : { href, target: "_blank", rel: "noreferrer" }, content)]
  })
}
