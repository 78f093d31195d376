// An overloaded node gets fewer requests, the longer it refuses them.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"

Deno.test("work on many things stops at an overload, and then does all of them", async () => {
  const client = await openClient([{}])
  const { PacedSet } = await client.import("paced")
  const [tried, refusal] = [[], { code: "overloaded", passes: true }]
  const set = new PacedSet((key) => (tried.push(key) === 1 ? Promise.reject(refusal) : Promise.resolve()), () => true)
  for (const key of "abc") set.add(key)
  await client.advance(1_000)
  assert.deepEqual(tried, ["a"])
  await client.advance(4_000)
  assert.deepEqual(tried, ["a", "b", "c", "a"])
})

Deno.test("pauses grow with the time of refusals, and not with their number", async () => {
  const client = await openClient([{}])
  const backoff = new (await client.import("paced")).Backoff()
  for (let refusal = 0; refusal < 20; refusal += 1) assert.ok(backoff.nextPause() < 10_000)
  await client.advance(15_000)
  assert.ok(backoff.nextPause() >= 15_000)
  backoff.reset()
  assert.ok(backoff.nextPause() < 10_000)
})
