// The sidebar's layout: a change shows at once, and waits in the browser until the server has it.

import assert from "node:assert/strict"
import { Storage } from "./kit/browser.js"
import { openClient } from "./kit/client.js"
import { ada, ben, created, general, message, timeOf } from "./kit/frames.js"

const read = "GET /v1/users/me/sidebar"
const write = "PATCH /v1/users/me/sidebar"
const key = `roost.sidebar.${ada}`
const names = ({ sections }) => sections.own.map(({ name }) => name)

/** Each section has its name as its id. */
const layout = (version, ids = [], fields = {}) => ({
  version,
  sort: "default",
  sections: Object.fromEntries(ids.map((name, position) => [name, { name, position }])),
  channels: {},
  ...fields,
})

async function withLayout(saved, storage) {
  const client = await openClient([{}], storage)
  await (await client.request(read)).respond(saved)
  return client
}

Deno.test("changes show at once, and are sent one at a time in their order", async () => {
  const client = await withLayout(layout(1, ["a"]))
  const id = client.sections.add("New")
  client.sections.put(client.channel, id)
  assert.deepEqual([names(client), client.sections.of(client.channel)], [["a", "New"], id])
  const first = await client.request(write)
  assert.deepEqual(first.body, { sections: { [id]: { name: "New" } } })
  await first.respond(layout(2, [], { sections: { [id]: { name: "New", position: 0 } } }))
  assert.deepEqual([names(client), client.sections.of(client.channel)], [["New"], id])
  assert.deepEqual((await client.request(write)).body, { channels: { [general]: { section: id } } })
})

Deno.test("a section moves one place, and not beyond either end", async () => {
  const client = await withLayout(layout(1, ["a", "b", "c"]))
  for (const [id, way, expected] of [["a", -1, "abc"], ["c", 1, "abc"], ["a", 1, "bac"], ["c", -1, "bca"]]) {
    client.sections.shift(id, way)
    assert.equal(names(client).join(""), expected)
  }
})

Deno.test("removing a section returns its channels to their usual place", async () => {
  const client = await withLayout(layout(1, ["a"], { channels: { [general]: { section: "a" } } }))
  assert.equal(client.sections.of(client.channel), "a")
  client.sections.remove("a")
  assert.deepEqual([names(client), client.sections.of(client.channel)], [[], undefined])
})

Deno.test("a waiting move does not bring back a section that another device removed", async () => {
  const client = await withLayout(layout(1, ["a", "b", "c"]))
  client.sections.shift("c", -1)
  await client.receive({ type: "sidebar.updated", version: 2 })
  await (await client.request(read)).respond(layout(2, ["b", "c"]))
  assert.deepEqual(names(client), ["c", "b"])
})

Deno.test("a known version is not read again, and a late response does not undo a newer one", async () => {
  const client = await withLayout(layout(1))
  await client.receive({ type: "sidebar.updated", version: 1 })
  assert.deepEqual(await client.pending(read), [])
  await client.receive({ type: "sidebar.updated", version: 2 }, { type: "sidebar.updated", version: 3 })
  const [early, late] = await client.pending(read)
  await late.respond(layout(3, ["new"]))
  await early.respond(layout(2, ["old"]))
  assert.deepEqual(names(client), ["new"])
})

Deno.test("the lower version of a restored cluster replaces the browser's", async () => {
  const client = await withLayout(layout(9, ["lost"]))
  await client.reconnect([{}])
  await (await client.request(read)).respond(layout(4, ["restored"]))
  assert.deepEqual(names(client), ["restored"])
})

Deno.test("a refused change is undone and reported, and the next one is sent", async () => {
  const client = await withLayout(layout(1))
  client.sections.add("Too many")
  client.sections.sortBy("name")
  await (await client.request(write)).refuse("quota", "At most 50 sections.")
  assert.deepEqual([names(client), client.sections.problem.message], [[], "At most 50 sections."])
  assert.deepEqual((await client.request(write)).body, { sort: "name" })
})

Deno.test("during an outage there is one retry in five seconds, however many changes wait", async () => {
  const client = await withLayout(layout(1))
  for (const name of ["a", "b", "c"]) {
    client.sections.add(name)
    await (await client.request(write)).refuse("unavailable")
    await client.advance(1_000)
  }
  let retries = 0
  for (let second = 0; second < 10; second += 1) {
    await client.advance(1_000)
    for (const request of await client.pending(write)) {
      retries += 1
      await request.refuse("unavailable")
    }
  }
  assert.deepEqual([retries, names(client)], [2, ["a", "b", "c"]])
})

Deno.test("a change that an older node does not know waits, also across a reload", async () => {
  const before = await withLayout(layout(1))
  before.sections.sortBy("activity")
  await (await before.request(write)).refuse("unsupported_version")
  const client = await withLayout(layout(1), before.storage)
  assert.deepEqual([client.sections.order, client.sections.problem], ["activity", null])
  await (await client.request(write)).respond(layout(2, [], { sort: "activity" }))
  assert.deepEqual([client.sections.order, JSON.parse(client.storage.getItem(key)).pending], ["activity", []])
})

Deno.test("a closed conversation returns with its next message", async () => {
  const client = await withLayout(layout(1))
  await client.receive(created(message(3, { user_id: ada })))
  client.sections.close(client.channel)
  assert.equal(client.sections.isClosed(client.channel), true)
  assert.deepEqual((await client.request(write)).body, { channels: { [general]: { closed_through: timeOf(3) } } })
  await client.receive(created(message(4, { user_id: ada })))
  assert.equal(client.sections.isClosed(client.channel), false)
})

Deno.test("another tab's changes show, and collapsing stays in the browser", async () => {
  const client = await withLayout(layout(1))
  await client.otherTabStores(key, { layout: layout(2, ["a"]), pending: [], collapsed: [] })
  client.sections.toggleCollapsed("a")
  assert.deepEqual([names(client), client.sections.isCollapsed("a"), await client.pending(write)], [["a"], true, []])
})

Deno.test("sections of an older release get the same ids in every browser", async () => {
  const bodies = []
  for (const id of ["s1", "s2"]) {
    const storage = new Storage()
    storage.setItem(`roost.sections.${ada}`, JSON.stringify({ own: [{ id, name: "Work" }], homes: { [general]: id } }))
    const client = await withLayout(layout(0), storage)
    assert.deepEqual([names(client), client.sections.of(client.channel)], [["Work"], client.sections.own[0].id])
    assert.equal(storage.getItem(`roost.sections.${ada}`), null)
    bodies.push((await client.request(write)).body)
  }
  assert.deepEqual(bodies[0], bodies[1])
})

Deno.test("the next user of a tab gets neither the sections nor the waiting changes of the last", async () => {
  const client = await withLayout(layout(7, ["private"]))
  client.sections.add("Secret")
  await (await client.request(write)).refuse("unsupported_version")
  client.sections.erase(ada)
  client.sections.recall(ben)
  assert.deepEqual(names(client), [])
  client.sections.sync()
  await (await client.request(read)).respond(layout(1, ["own"]))
  assert.deepEqual([names(client), await client.pending(write)], [["own"], []])
})
