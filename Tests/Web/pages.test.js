// Which parts of a channel's history are loaded. A page has 32 seqs.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ben, created, general, member, message, reaction, revised } from "./kit/frames.js"

const history = "GET /v1/messages"
const messages = (...seqs) => seqs.map((seq) => message(seq))
const reset = (seq) => ({ type: "channel.reset", channel_id: general, seq })

Deno.test("callers share one request, and a page keeps only its own messages", async () => {
  const client = await openClient([{ seq: 100 }])
  const loads = [client.channel.pages.load(1), client.channel.pages.load(1)]
  const request = await client.request(history)
  assert.deepEqual(request.query, { channel_id: general, after: "32", limit: "32" })
  await request.respond({ items: messages(33, 64, 65), seq: 100 })
  assert.deepEqual(await Promise.all([...loads, client.channel.pages.load(1)]), [true, true, true])
  assert.deepEqual([client.seqs(1), client.seqs(2), await client.pending(history)], [[33, 64], undefined, []])
})

Deno.test("events for a page that is not loaded are dropped, and a new page needs no request", async () => {
  const client = await openClient([{ seq: 62 }])
  await client.receive(created(message(63)), reaction(64, "added", 63, "👍", ben), created(message(65)))
  assert.deepEqual([client.seqs(1), client.seqs(2)], [undefined, [65]])
})

for (
  const event of [created(message(6)), revised(6, "edited", message(5)), reaction(6, "added", 5, "👍", ben), reset(6)]
) {
  Deno.test(`a response that ${event.type} has overtaken is discarded`, async () => {
    const client = await openClient([{ seq: 5 }])
    const loading = client.channel.pages.load(0)
    const stale = await client.request(history)
    await client.receive(event)
    await stale.respond({ items: messages(5), seq: 5 })
    assert.equal(client.seqs(0), undefined)
    await (await client.request(history)).respond({ items: [message(5, { text: "fresh" })], seq: 6 })
    assert.deepEqual([await loading, client.channel.pages.find(5).text], [true, "fresh"])
  })
}

Deno.test("a page that is ahead of the socket loses and repeats nothing while the events catch up", async () => {
  const client = await openClient([{ seq: 32 }])
  await client.load(1, messages(33, 34), 34)
  for (const seq of [33, 34]) {
    await client.receive(created(message(seq)))
    assert.deepEqual(client.seqs(1), [33, 34])
  }
})

Deno.test("the gap around an empty page is learned from its neighbours, and never requested", async () => {
  const client = await openClient([{ seq: 400 }])
  const { pages } = client.channel
  const loading = pages.load(5)
  await (await client.request(history)).respond({ items: messages(330), seq: 400 })
  const older = await client.request(history)
  assert.equal(older.query.before, "161")
  await older.respond({ items: messages(3, 40), seq: 400 })
  await loading
  assert.deepEqual([...pages.empty].sort(), [2, 3, 4, 5, 6, 7, 8, 9])
  assert.deepEqual([pages.beside(1, 1), pages.beside(10, -1)], [10, 1])
  assert.deepEqual([await pages.load(7), client.seqs(7), await client.pending(history)], [true, [], []])
})

Deno.test("the last page is never empty, because its next event may be a message", async () => {
  const client = await openClient([{ seq: 100 }])
  await client.load(0, [])
  assert.deepEqual([...client.channel.pages.empty], [0, 1, 2])
})

Deno.test("a summary of joins skips whole pages", async () => {
  const client = await openClient([{ seq: 3 }])
  await client.load(0, messages(3))
  await client.receive({ type: "members.changed", channel_id: general, seq: 110, member_count: 109 })
  await client.receive(created(message(111)))
  assert.deepEqual([0, 1, 2, 3].map((page) => client.seqs(page)), [[3], [], [], [111]])
  assert.deepEqual([[...client.channel.pages.empty], client.channel.member_count], [[1, 2], 109])
})

Deno.test("a page that joins have filled becomes empty", async () => {
  const client = await openClient([{ seq: 32 }])
  await client.receive(...Array.from({ length: 32 }, (_, index) => member(33 + index, "joined")))
  assert.deepEqual([...client.channel.pages.empty], [])
  await client.receive(member(65, "joined"))
  assert.deepEqual([...client.channel.pages.empty], [1])
})

Deno.test("a stopped shard's refusal is kept until the page loads, and a lost connection has none", async () => {
  const client = await openClient([{ seq: 3 }])
  const { pages } = client.channel
  const lost = pages.load(0)
  await (await client.request(history)).drop()
  await (await client.request(history)).drop()
  assert.deepEqual([await lost, pages.refusals.size], [false, 0])
  const refused = pages.load(0)
  await (await client.request(history)).refuse("unavailable", "No leader.")
  assert.deepEqual([await refused, pages.refusals.get(0)], [false, "No leader."])
  await client.load(0, messages(3))
  assert.equal(pages.refusals.size, 0)
})

Deno.test("the end that was read at the start serves the last pages until an event arrives", async () => {
  const client = await openClient([{ seq: 40 }])
  const { pages } = client.channel
  pages.expect(Promise.resolve({ items: messages(30, 40), seq: 40 }), 40)
  assert.deepEqual([await pages.load(0), client.seqs(0)], [true, [30]])
  await client.receive(created(message(41)))
  await client.load(1, messages(40, 41))
  assert.deepEqual(client.seqs(1), [40, 41])
})

Deno.test("that end is not used after a reset, which may have removed its messages", async () => {
  const client = await openClient([{ seq: 10 }])
  client.channel.pages.expect(Promise.resolve({ items: messages(5, 10), seq: 10 }), 10)
  await client.receive(reset(8))
  await client.load(0, messages(5))
  assert.deepEqual(client.seqs(0), [5])
})

Deno.test("at most 200 pages stay in memory", async () => {
  const client = await openClient([{ seq: 32 }])
  for (let page = 1; page <= 201; page += 1) {
    const first = page * 32 + 1
    client.receive(created(message(first)), { type: "members.changed", channel_id: general, seq: first + 31 })
  }
  assert.deepEqual([client.seqs(1), client.seqs(2), client.seqs(201)], [undefined, [65], [6_433]])
})
