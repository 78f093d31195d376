// A channel's overview and changes, namesakes, and "Seen".

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, ben, general, member, message, revised, timeOf, updated } from "./kit/frames.js"

const overviewRoute = `GET /v1/channels/${general}/overview`
const changesRoute = `GET /v1/channels/${general}/changes`
const person = (id, display_name, fields) => ({ id, username: id.slice(4), display_name, role: "member", ...fields })
const change = (seq, type, user_id = null) => ({
  seq,
  type,
  user_id,
  at: timeOf(seq),
  actor_id: ada,
  text: "",
  previous: "",
})

async function withOverview(changes = { items: [], has_more: false }, channel = { seq: 100 }) {
  const client = await openClient([channel])
  Object.assign(client, await client.import("overview", "channel-changes", "people"))
  for (const id of [ben, "usr_kim"]) client.people.learn(person(id, id))
  client.overviewOf(client.channel)
  await (await client.request(overviewRoute))
    .respond({ guest_count: 0, guest_ids: [], pinned_message_ids: [`${general}.1`], bookmarks: [], changes })
  return client
}

async function asksAgain(client, milliseconds) {
  await client.advance(milliseconds)
  client.overviewOf(client.channel)
  return (await client.pending(overviewRoute)).length > 0
}

Deno.test("pins and the joins of known colleagues cost no request, and a changed channel costs one", async () => {
  const client = await withOverview()
  await client.receive(revised(101, "pinned", message(2)), revised(102, "unpinned", message(1)))
  await client.receive({ ...member(103, "joined"), actor_id: ben, member: { user_id: ben, role: "member" } })
  assert.deepEqual([...client.overviewOf(client.channel).pins], [`${general}.2`])
  assert.equal(await asksAgain(client, 1_000), false)
  await client.receive({ ...updated(104, { topic: "New" }), actor_id: ada })
  assert.equal(await asksAgain(client, 1_000), true)
})

Deno.test("summaries of joins wait for minutes", async () => {
  const client = await withOverview()
  await client.receive({ type: "members.changed", channel_id: general, seq: 150, member_count: 5_000 })
  assert.equal(await asksAgain(client, 1_000), false)
})

Deno.test("people who are added in one go share a line, unless a message lies between", async () => {
  const items = [change(8, "renamed"), change(7, "member_added", "usr_kim"), change(5, "member_added", ben)]
  const client = await withOverview({ items, has_more: false })
  const between = (after, before) => client.changesBetween(client.channel, after, before)
  assert.deepEqual(between(0, Infinity).map(({ user_ids }) => user_ids), [[ben, "usr_kim"], []])
  assert.deepEqual([between(0, 6), between(6, 8)].flat().map(({ user_ids }) => user_ids), [[ben], ["usr_kim"]])
  assert.equal(between(0, 9)[0], between(0, 8)[0])
  assert.deepEqual(await client.pending(changesRoute), [])
})

Deno.test("older changes are read from where the history is drawn, once", async () => {
  const client = await withOverview({ items: [change(90, "renamed")], has_more: true })
  const between = (after, before) => client.changesBetween(client.channel, after, before).map(({ seq }) => seq)
  assert.deepEqual([between(89, 95), await client.pending(changesRoute)], [[90], []])
  assert.deepEqual([between(10, 20), between(20, 22)], [[], []])
  const request = await client.request(changesRoute)
  assert.equal(request.query.before, "20")
  await request.respond({ items: [change(15, "archived")], has_more: false })
  assert.deepEqual([between(10, 20), between(0, 10), await client.pending(changesRoute)], [[15], [], []])
  between(50, 60)
  assert.equal((await client.request(changesRoute)).query.before, "60")
})

Deno.test("a name is shared if the server says so or two known people have it, until one of them changes", async () => {
  const client = await openClient()
  const { people } = await client.import("people")
  const nameOf = (id) => people.distinctName(people.get(id))
  people.learn(person(ben, "Alex Kim", { has_namesake: true }))
  await client.receive({ type: "user.updated", user: person(ben, "Alex Kim", { title: "Designer" }) })
  assert.equal(nameOf(ben), "Alex Kim (@ben)")
  people.learn(person(ben, "Zoë Ito"))
  assert.equal(nameOf(ben), "Zoë Ito")
  people.learn(person("usr_kim", "zoe ito"))
  assert.deepEqual([nameOf(ben), nameOf("usr_kim")], ["Zoë Ito (@ben)", "zoe ito (@kim)"])
  people.learn(person("usr_kim", "zoe ito", { deactivated_at: timeOf(1) }))
  assert.deepEqual([nameOf(ben), nameOf("usr_kim")], ["Zoë Ito", "zoe ito (@kim)"])
})

Deno.test("a read marker is announced once, and only with the preference", async () => {
  const client = await openClient([{ type: "direct", user_ids: [ada, ben], seq: 5 }])
  const { announceSeen, learnPreferences, seenBy } = await client.import("preferences", "seen")
  const route = `PUT /v1/channels/${general}/seen`
  const read = (read_seq) => announceSeen(Object.assign(client.channel, { read_seq }))
  read(4)
  assert.deepEqual(await client.pending(route), [])
  learnPreferences({ seen: true })
  read(5)
  read(5)
  await client.request(route)
  await client.receive({ type: "seen.updated", channel_id: general, user_id: ben, read_seq: 4 })
  assert.deepEqual([seenBy(client.channel, 4), seenBy(client.channel, 5), client.channel.seq], [[ben], [], 5])
})

Deno.test("a conversation takes no messages once all the others are deactivated", async () => {
  const client = await openClient([{ type: "group" }])
  const { people } = await client.import("people")
  people.learn(person("usr_kim", "Kim", { deactivated_at: timeOf(1) }))
  people.learn(person(ben, "Ben"))
  const isDeserted = (others) => Object.assign(client.channel, { others }).isDeserted
  assert.deepEqual([[], [ben, "usr_kim"], ["usr_kim"]].map(isDeserted), [false, false, true])
})
