import assert from "node:assert/strict"
import de from "../../Web/languages/de.js"
import en from "../../Web/languages/en.js"
import ja from "../../Web/languages/ja.js"
import { describeFieldError } from "../../Web/source/state/field-errors.js"

const source = await Deno.readTextFile(
  new URL("../../Sources/Chat/ClientProtocol/FieldErrorCode.swift", import.meta.url),
)
const codes = [...source.matchAll(/^ +case (\w+)(?: = "(\w+)")?$/gm)].map(([, name, value]) => value ?? name)

/** The forms of the client do not cause these, or only `detail` says what to change. */
const leftToDetail = [
  "wrong_type",
  "too_many",
  "invalid_format",
  "not_allowed_value",
  "not_allowed_field",
  "conflicts_with",
  "requires_field",
  "duplicate",
  "invalid_reference",
  "already_used",
  "mismatch",
  "expired",
  "refused_url",
  "in_future",
  "refused_passkey",
  "unknown_filter",
  "ambiguous",
  "invalid",
]

const english = (error) => describeFieldError({ field: "name", detail: "is odd", ...error }, en)

Deno.test("each code of the server has a phrase in each language, or is left to its detail", () => {
  assert.deepEqual(codes.filter((code) => leftToDetail.includes(code)), leftToDetail)
  for (const code of codes) {
    const error = { field: "default_channels", detail: "Server text.", code, min: 2, max: 7 }
    const sentences = [en, de, ja].map((phrases) => describeFieldError(error, phrases))
    if (leftToDetail.includes(code)) assert.deepEqual(sentences, Array(3).fill(error.detail), code)
    else assert.equal(new Set([error.detail, ...sentences]).size, 4, `${code}: ${sentences}`)
    assert.doesNotMatch(sentences.join(), /undefined|NaN/, code)
  }
})

Deno.test("an error without a known code keeps its detail, whatever that says", () => {
  assert.equal(english({ field: "public_url", detail: "is required" }), "Public URL is required.")
  assert.equal(english({ code: "of_a_newer_node" }), "Name is odd.")
  assert.equal(english({ code: "constructor" }), "Name is odd.")
  assert.equal(english({ field: "", detail: "The body must be a JSON object." }), "The body must be a JSON object.")
})

Deno.test("an error keeps its detail if a limit of its phrase is missing", () => {
  for (const code of ["out_of_range", "too_long", "outside_time_window", "invalid_list"]) {
    assert.equal(english({ code, min: 0 }), "Name is odd.")
  }
})

Deno.test("a phrase has the limits of the error", () => {
  const cases = [
    [{ code: "too_short", min: 2, max: 32, unit: "characters" }, "Use 2 to 32 characters."],
    [{ code: "too_long", min: 1, max: 64, unit: "characters" }, "Use at most 64 characters."],
    [{ code: "too_long", max: 1024, unit: "bytes" }, "This is too long. The limit is 1024 bytes."],
    [{ code: "too_long", field: "new_password", min: 8, max: 1024, unit: "bytes" }, "Use 8 to 1024 characters."],
    [{ code: "too_long", field: "text", min: 1, max: 16384, unit: "bytes" }, en.tooLong],
    [{ code: "too_short", field: "text", min: 1, max: 16384, unit: "bytes" }, "Enter some text."],
    [{ code: "out_of_range", min: 0, max: 9 }, "Enter a whole number from 0 to 9."],
    [{ code: "outside_time_window", max: 120, unit: "days" }, "Choose a time within the next 120 days."],
    [{ code: "invalid_list", field: "channel_ids", min: 1, max: 50, unit: "items" }, "Choose at least one."],
  ]
  for (const [error, sentence] of cases) assert.equal(english(error), sentence)
})
