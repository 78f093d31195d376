// When an edit or a deletion makes the client ask for its counts, and which cursors a reconnect sends.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, ben, created, general, message, parsed, random, revised, timeOf, tombstone } from "./kit/frames.js"

const plain = {}
const toMe = { parsed: parsed({ mentions: [ada] }) }
const toBen = { parsed: parsed({ mentions: [ben] }) }
const toAll = { parsed: parsed({ mentions_channel: true }) }
const toGroup = (group_id) => ({ parsed: parsed({ entities: [{ type: "group", group_id }] }) })
const edit = (seq, fields) => revised(seq, "edited", message(3, { edited_at: timeOf(seq), ...fields }))
const answer = (ref, read_seq, unread) => ({ type: "ok", ref, channel_id: general, read_seq, unread, mentions: 0 })

/** Message 3 is unread. It is loaded if `old` has its fields. */
async function withUnread(mentions, old) {
  const client = await openClient([{ seq: 3, read_seq: 2, unread: 1, mentions }])
  const group = (id, is_member) => ({ type: "group.updated", group: { id, handle: id, is_member } })
  await client.receiveAndWait(group("mine", true), group("theirs", false))
  if (old) await client.load(0, [message(3, old)])
  return client
}

for (
  const [name, mentions, old, now, asks] of [
    ["fixes a typo", 0, plain, plain, false],
    ["fixes a typo in a message that is not loaded", 0, null, plain, false],
    ["fixes a typo beside another message's mention", 1, plain, plain, false],
    ["keeps a mention", 1, toMe, toMe, false],
    ["keeps @channel", 1, toAll, toAll, false],
    ["names somebody else", 0, plain, toBen, false],
    ["names a group of others", 0, plain, toGroup("theirs"), false],
    ["names the user in a reply", 0, null, { ...toMe, thread_id: `${general}.1` }, false],
    ["adds a mention", 0, null, toMe, true],
    ["adds @channel", 1, plain, toAll, true],
    ["adds the user's group", 0, plain, toGroup("mine"), true],
    ["adds an unknown group", 0, plain, toGroup("new"), true],
    ["removes a mention", 1, toMe, plain, true],
    ["removes @channel", 1, toAll, plain, true],
    ["removes a group that the user may have left", 1, toGroup("theirs"), plain, true],
    ["may remove a mention that is not loaded", 1, null, plain, true],
    ["is in the loaded page already", 1, { edited_at: timeOf(4) }, plain, true],
  ]
) {
  Deno.test(`an edit that ${name} ${asks ? "asks" : "does not ask"} for the counts`, async () => {
    const client = await withUnread(mentions, old)
    await client.receiveAndWait(edit(4, now))
    assert.equal(client.sent("read").length, Number(asks))
  })
}

Deno.test("a mention that goes before its count has come is asked for again", async () => {
  const client = await withUnread(0, null)
  await client.receiveAndWait(edit(4, toMe))
  await client.receiveAndWait(edit(5, plain))
  assert.equal(client.sent("read").length, 1)
  await client.receive(answer(client.sent("read")[0].ref, 2, 1))
  await client.advance(1_000)
  assert.equal(client.sent("read").length, 2)
})

Deno.test("a message that this page has counted is taken back without a request", async () => {
  const client = await withUnread(0, null)
  await client.receiveAndWait(created(message(4, toMe)), created(message(5)))
  await client.receiveAndWait(
    revised(6, "edited", message(5, { edited_at: timeOf(6) })),
    revised(7, "deleted", tombstone(4)),
  )
  assert.deepEqual([client.sent("read"), client.channel.unread, client.channel.mentions], [[], 2, 0])
})

Deno.test("counts from the server may lack the deleted message already, so they are asked for", async () => {
  const client = await withUnread(0, null)
  await client.receiveAndWait(created(message(4)), { ...answer(undefined, 2, 1), type: "read.updated" })
  await client.receiveAndWait(revised(5, "deleted", tombstone(4)))
  assert.deepEqual([client.sent("read").length, client.channel.unread], [1, 1])
})

Deno.test("a deleted reply changes no counts", async () => {
  const client = await withUnread(0, null)
  await client.receiveAndWait(revised(4, "deleted", { ...tombstone(3), thread_id: `${general}.1` }))
  assert.deepEqual(client.sent("read"), [])
})

Deno.test("a missed deletion is in the counts of `ready`", async () => {
  const client = await withUnread(0, plain)
  await client.reconnect([{ seq: 5, read_seq: 2, unread: 1 }])
  await client.receiveAndWait(revised(4, "deleted", tombstone(3)), created(message(5)))
  assert.deepEqual([client.sent("read"), client.channel.unread], [[], 1])
})

Deno.test("counts that a marker has overtaken do not move it back", async () => {
  const client = await withUnread(0, null)
  await client.receiveAndWait(created(message(4)), revised(5, "deleted", tombstone(3)))
  await client.receiveAndWait(
    { ...answer(undefined, 5, 0), type: "read.updated" },
    answer(client.sent("read")[0].ref, 2, 1),
  )
  assert.deepEqual([client.channel.read_seq, client.channel.unread], [5, 0])
  await client.receiveAndWait(answer(client.sent("read")[1].ref, 5, 0))
  assert.equal(client.sent("read").length, 2)
})

Deno.test("a channel without loaded messages sends no cursor, and goes on from `ready`", async () => {
  const client = await openClient([{ seq: 3 }, { id: random }])
  await client.load(0, [message(3)])
  const auth = await client.reconnect([{ seq: 3 }, { id: random, seq: 9, read_seq: 2, unread: 7, mentions: 1 }])
  assert.deepEqual(auth.resume, { [general]: 3 })
  await client.receive(created(message(10, { channel_id: random })))
  const { seq, unread, mentions } = client.channels.get(random)
  assert.deepEqual([seq, unread, mentions, client.seqs(0)], [10, 8, 1, [3]])
})

Deno.test("of 2,000 loaded channels the last used resume, and the others drop their pages", async () => {
  const listed = (seq) => Array.from({ length: 2_000 }, (_, n) => ({ id: `chn_${String(n).padStart(26, "0")}`, seq }))
  const client = await openClient(listed(3))
  const all = [...client.channels.values()]
  all.forEach(({ pages }, index) => Object.assign(pages, { usedAt: index + 1 }).take({ pages: [[0, [message(3)]]] }))
  const auth = await client.reconnect(listed(4))
  assert.ok(JSON.stringify(auth).length < 32_768)
  assert.deepEqual(Object.keys(auth.resume).sort(), all.slice(-500).map(({ id }) => id))
  assert.deepEqual([all[0].seq, all[0].pages.at(0)], [4, undefined])
  assert.deepEqual([all.at(-1).seq, all.at(-1).pages.at(0).length], [3, 1])
})
