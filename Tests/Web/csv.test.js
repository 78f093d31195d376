import assert from "node:assert/strict"
import { csvOf } from "../../Web/source/state/csv.js"

const cell = (value) => csvOf([[value]]).slice(1, -2)

Deno.test("texts are quoted, and rows end as RFC 4180 says", () => {
  assert.equal(csvOf([['a "b",\nc', 3, true, null], ["佐藤"]]), '\ufeff"a ""b"",\nc",3,true,\r\n"佐藤"\r\n')
})

Deno.test("no text becomes a formula, whichever separator the spreadsheet expects", () => {
  for (const text of ["=1+1", "+1", "-1", "@SUM(A1)", " =1", "＝1"]) assert.equal(cell(text), `"'${text}"`)
  for (const separator of [";", "\t", "\n"]) assert.equal(cell(`a${separator}=1`), `"a${separator}'=1"`)
  assert.equal(cell("ada@example.org"), '"ada@example.org"')
  assert.equal(cell(-1), "-1")
})
