import assert from "node:assert/strict"
import { guidePages } from "../../Web/source/state/guide-pages.js"
import { anchorOf, blocksOf, fileOf, linkOf, resolve, spansOf } from "../../Web/source/state/manual.js"

const paragraph = (text) => ({ type: "paragraph", text })
const read = (path) => Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url))

/** The path of each built-in file of the manual, by the name under which a node serves it. */
function builtIn() {
  const list = read("Sources/Edge/CPage/files.c")
  const paths = [...list.matchAll(/#embed "[./]+docs\/(.+)"/g)].map(([, path]) => path)
  return new Map([...list.matchAll(/\{"(manual\/.+)",/g)].map(([, name], index) => [name, paths[index]]))
}

const pages = () => [...builtIn().values()].filter((path) => path.endsWith(".md"))
const flattened = (blocks) =>
  blocks.flatMap((block) => (block.type === "list" ? flattened(block.items.flat()) : [block]))
const blocksIn = (path) => flattened(blocksOf(read(`docs/${path}`).split("\n")))
const textsIn = (path) =>
  blocksIn(path).flatMap(({ type, text, rows }) => (type === "code" ? [] : rows?.flat() ?? [text]))
const withInner = (spans) => spans.flatMap((span) => [span, ...span.type === "code" ? [] : withInner(span.spans ?? [])])
const spansIn = (path) => withInner(textsIn(path).flatMap(spansOf))

Deno.test("lists hold wrapped lines and code, and tables lose their rule", () => {
  const text =
    "## Set it up\nOne\ntwo.\n\n1. First\n   line.\n\n   ```sh\n   # a\n   ```\n2. Second\n\n| A | B |\n| - | - |\n| `x\\|y` | |"
  assert.deepEqual(blocksOf(text.split("\n")), [
    { type: "heading", level: 2, text: "Set it up" },
    paragraph("One two."),
    {
      type: "list",
      isOrdered: true,
      items: [[paragraph("First line."), { type: "code", text: "# a" }], [paragraph("Second")]],
    },
    { type: "table", rows: [["A", "B"], ["`x|y`", ""]] },
  ])
})

Deno.test("what a list holds may be indented by four, and comments are left out", () => {
  const text =
    "<!-- Generated -->\n1. Run\n   this:\n\n    ```sh\n    a\n      b\n    ```\n\n    - One\n    - Two\n\nDone."
  const inner = { type: "list", isOrdered: false, items: [[paragraph("One")], [paragraph("Two")]] }
  assert.deepEqual(blocksOf(text.split("\n")), [
    { type: "list", isOrdered: true, items: [[paragraph("Run this:"), { type: "code", text: "a\n  b" }, inner]] },
    paragraph("Done."),
  ])
})

Deno.test("a line has images, links, code with backticks and escapes", () => {
  assert.deepEqual(spansOf("![A bird](a.png)[**b**](c.md#d)`` `e` ``2\\*3"), [
    { type: "image", target: "a.png", text: "A bird" },
    { type: "link", target: "c.md#d", spans: [{ type: "strong", spans: ["b"] }] },
    { type: "code", spans: ["`e`"] },
    "2",
    "*",
    "3",
  ])
})

Deno.test("a link leads to Help for everybody, and to the manual for administrators", () => {
  const links = [
    ["guide/calls.md", "README.md", "#/help", "#/help"],
    ["guide/calls.md", "#missed-calls", "#/help/calls?section=missed-calls", "#/help/calls?section=missed-calls"],
    ["guide/calls.md", "../admin/calls.md#relay", "#/admin/manual?page=calls&section=relay", null],
    ["admin/push.md", "../tutorials/first-server.md", "#/admin/manual?page=../tutorials/first-server", null],
    ["admin/push.md", "../concepts.md", "#/admin/manual?page=../concepts", null],
    ["admin/push.md", "https://example.org/a#b", "https://example.org/a#b", "https://example.org/a#b"],
    ["admin/push.md", "../api/README.md", null, null],
    ["admin/push.md", "../../RUNBOOK.md", "#/admin/manual?page=../../RUNBOOK", null],
    ["admin/push.md", "javascript:alert(1)", null, null],
  ]
  for (const [path, target, ...expected] of links) {
    assert.deepEqual([linkOf(path, target, true), linkOf(path, target, false)], expected, target)
  }
})

Deno.test("a page's name in an address cannot lead out of the manual", () => {
  for (const file of ["../../x.md", "/x.md", "//host/docs/x.md", "%2e%2e/%2e%2e/x.md", "x?.md", "https://["]) {
    assert.equal(resolve("admin/README.md", file), "", file)
  }
})

Deno.test("the built-in pages use nothing else", () => {
  assert.ok(pages().length > 20)
  const isUnknown = (span) => typeof span === "string" && /```|~~|\*\*|\]\(|<!--|<https?:/.test(span)
  const found = pages().flatMap((path) =>
    [...spansIn(path).filter(isUnknown), ...textsIn(path).filter((text) => text.startsWith("> "))].map((text) =>
      `${path}: ${text}`
    )
  )
  assert.deepEqual(found, [])
})

Deno.test("their images are built in, and their links find their pages and headings", () => {
  const files = builtIn()
  const anchorsIn = (path) => blocksIn(path).filter(({ type }) => type === "heading").map(({ text }) => anchorOf(text))
  function works(path, { type, target }) {
    if (type !== "image" && !(type === "link" && linkOf(path, target, true)?.startsWith("#"))) return true
    const [file, anchor] = target.split("#")
    const to = resolve(path, file)
    return files.get(fileOf(to)) === to && (!anchor || anchorsIn(to).includes(anchor))
  }
  const broken = pages().flatMap((path) =>
    spansIn(path).filter((span) => !works(path, span)).map(({ target }) => `${path}: ${target}`)
  )
  assert.deepEqual(broken, [])
})

Deno.test("Help lists the pages of the guide by their titles", () => {
  const titles = pages().filter((path) => path.startsWith("guide/")).map((path) => [path, blocksIn(path)[0].text])
  assert.deepEqual(
    new Map(guidePages.map(({ name, title }) => [`guide/${name || "README"}.md`, title])),
    new Map(titles),
  )
})
