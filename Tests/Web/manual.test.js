import assert from "node:assert/strict"
import { anchorOf, blocksOf } from "../../Web/source/state/manual.js"

const paragraph = (text) => ({ type: "paragraph", text })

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

Deno.test("the built-in pages use nothing else, and their links find their headings", async () => {
  for (const page of ["backup", "import", "mail", "sign-on"]) {
    const text = await Deno.readTextFile(new URL(`../../docs/admin/${page}.md`, import.meta.url))
    const blocks = blocksOf(text.split("\n"))
    assert.deepEqual(blocks.filter(({ type, text }) => type === "paragraph" && /```|^[>|<!]/.test(text)), [])
    const anchors = blocks.filter(({ type }) => type === "heading").map(({ text }) => anchorOf(text))
    for (const [, anchor] of text.matchAll(/\]\(#([^)]+)\)/g)) assert.ok(anchors.includes(anchor), `${page}#${anchor}`)
  }
})
