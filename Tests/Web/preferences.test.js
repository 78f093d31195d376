import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"

const route = "PATCH /v1/users/me/settings"
const settings = (preferences) => ({ notifications: { channels: {} }, preferences })

async function open(preferences, storage) {
  const client = await openClient([{}], storage, { settings: settings(preferences) })
  return Object.assign(client, await client.import("preferences"))
}

Deno.test("preferences come with `ready`, and the copy outlasts a node that has none", async () => {
  const first = await open({ clock: "24" })
  assert.deepEqual(first.preferences, { clock: "24", enter: "send", density: "comfortable", seen: false })
  const second = await open(undefined, first.storage)
  assert.equal(second.preferences.clock, "24")
  second.forgetPreferences()
  assert.equal((await open(undefined, first.storage)).preferences.clock, "auto")
})

Deno.test("a change applies at once, and is taken back if the server refuses", async () => {
  const client = await open({})
  const refused = assert.rejects(client.setPreference("seen", true), { code: "unsupported_version" })
  assert.equal(client.preferences.seen, true)
  await (await client.request(route)).refuse("unsupported_version")
  await refused
  assert.equal(client.preferences.seen, false)
})

Deno.test("a change that an older node ignores is not called saved", async () => {
  const client = await open({})
  const refused = assert.rejects(client.setPreference("clock", "24"), /finished upgrading/)
  await (await client.request(route)).respond(settings(undefined))
  await refused
  assert.equal(client.preferences.clock, "auto")
})

Deno.test("changes are sent in order, and an older response does not undo a newer choice", async () => {
  const client = await open({})
  const changes = [client.setPreference("clock", "12"), client.setPreference("clock", "24")]
  await (await client.request(route)).respond(settings({ clock: "12" }))
  assert.equal(client.preferences.clock, "24")
  const second = await client.request(route)
  assert.deepEqual(second.body, { preferences: { clock: "24" } })
  await second.respond(settings({ clock: "24" }))
  await Promise.all(changes)
  assert.equal(client.preferences.clock, "24")
})

Deno.test("a change on another device is followed", async () => {
  const client = await open({})
  await client.receive({ type: "settings.updated" })
  await (await client.request("GET /v1/users/me/settings")).respond(settings({ enter: "newline" }))
  assert.equal(client.preferences.enter, "newline")
})
