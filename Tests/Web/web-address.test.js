import assert from "node:assert/strict"
import { webAddress } from "../../Web/source/state/web-address.js"

Deno.test("a typed address is completed", () => {
  assert.deepEqual(
    [" example.org/a b ", "wiki:8080", "http://wiki", "bücher.de"].map((text) => webAddress(text).href),
    [
      "https://example.org/a%20b",
      "https://wiki:8080/",
      "http://wiki/",
      "https://xn--bcher-kva.de/",
    ],
  )
})

Deno.test("other text is no address", () => {
  for (const text of ["not a url", "see example.org", "runbook", "ada@example.org", "ftp://example.org", "a..b"]) {
    assert.equal(webAddress(text), null, text)
  }
})
