// What a new notification costs, and how the remaining counts are paced.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ben, created, general, message, revised, timeOf, tombstone } from "./kit/frames.js"

const route = "GET /v1/notifications"
const root = `${general}.1`
const inThread = { thread_id: root }
const entry = (seq, type, fields) => ({
  id: `ntf_${seq}`,
  type,
  at: timeOf(seq),
  channel_id: general,
  message_id: `${general}.${seq}`,
  message: message(seq, fields),
})
const notified = ({ message, ...notification }) => ({ type: "notification.created", notification, message })
const withoutMessage = (item) => notified({ ...item, message: undefined })
const listOf = (...items) => ({ items, unread: items.length, next_cursor: null })
const readElsewhere = { type: "notification.read" }
const channelMarker = { type: "read.updated", channel_id: general, read_seq: 3, unread: 0, mentions: 0 }

async function open(channel = {}) {
  const client = await openClient([channel], undefined, { notifications: listOf() })
  Object.assign(client, await client.import("inbox", "people"))
  client.people.learn({ id: ben, display_name: "Ben" })
  await client.request("GET /v1/users/me/settings").then((each) => each.respond({ notifications: { channels: {} } }))
  return client
}

async function countsAfter(client, milliseconds) {
  await client.advance(milliseconds)
  return (await client.pending(route)).length
}

for (const frameOf of [notified, withoutMessage]) {
  Deno.test(`250 replies cause no count (${frameOf.name})`, async () => {
    const client = await open()
    for (let seq = 3; seq < 253; seq += 1) {
      const reply = entry(seq, "thread", inThread)
      await client.receive(created(reply.message), frameOf(reply))
    }
    assert.deepEqual([await countsAfter(client, 1_000), client.inbox.unread, client.inbox.rows], [0, 250, 1])
  })
}

Deno.test("a keyword and a mention in a thread get their badges from their frames", async () => {
  const client = await open()
  for (const each of [entry(3, "keyword"), entry(4, "mention", inThread)]) {
    await client.receive(created(each.message), notified(each))
  }
  const { inbox, channel } = client
  assert.deepEqual([channel.calls, inbox.callsIn(root), inbox.threadCalls, inbox.knows(general)], [1, [4], 1, true])
  assert.equal(await countsAfter(client, 1_000), 0)
})

const threadMarker = (seq, unread) => ({ type: "thread.read", message_id: root, seq, unread })
const alsoInChannel = { ...inThread, also_in_channel: true }

for (
  const [name, frame, item, counts, unread] of [
    ["its thread's marker", threadMarker(3, 0), entry(3, "thread", inThread), 0, 0],
    ["an earlier marker of its thread", threadMarker(2, 0), entry(3, "thread", inThread), 0, 1],
    ["its channel's marker", channelMarker, entry(3, "mention"), 0, 0],
    ["a marker, for a reminder", channelMarker, entry(3, "reminder"), 0, 1],
    ["the channel's marker, for a follower", channelMarker, entry(3, "thread", inThread), 0, 1],
    ["the channel's marker, for anybody", channelMarker, entry(3, "mention", inThread), 1, 1],
    ["the marker of a channel that shows it", channelMarker, entry(3, "thread", alsoInChannel), 0, 0],
    ["its deletion", revised(4, "deleted", tombstone(3)), entry(3, "thread", inThread), 0, 0],
  ]
) {
  for (const order of ["before", "after"]) {
    Deno.test(`an entry that comes ${order} ${name} causes ${counts} counts`, async () => {
      const [client, frames] = [await open(), [withoutMessage(item), frame]]
      await client.receive(created(item.message), ...(order === "before" ? frames : frames.reverse()))
      const { inbox } = client
      const shown = [inbox.unread, inbox.rows, inbox.storedPage({ unread: true }).items.length]
      assert.deepEqual([await countsAfter(client, 1_000), shown], [counts, [unread, unread, unread]])
    })
  }
}

Deno.test("an entry after a reset, and a thread's marker that moves back, cause a count", async () => {
  const reply = entry(3, "thread", inThread)
  const reset = { type: "channel.reset", channel_id: general, seq: 9 }
  for (const frames of [[reset, withoutMessage(reply)], [notified(reply), threadMarker(3, 0), threadMarker(2, 1)]]) {
    const client = await open()
    await client.receive(created(reply.message), ...frames)
    assert.equal(await countsAfter(client, 1_000), 1)
  }
})

Deno.test("a frame that its message's deletion has overtaken announces no text", async () => {
  const client = await open()
  const [reply, announced] = [entry(3, "thread", inThread), []]
  client.inbox.listen(({ message }) => announced.push(message))
  await client.receive(created(reply.message), revised(4, "deleted", tombstone(3)), notified(reply))
  assert.deepEqual([announced, await countsAfter(client, 1_000)], [[undefined], 0])
})

Deno.test("a count that fails at a connect is repeated", async () => {
  const client = await open()
  await client.reconnect([{}])
  await (await client.request(route)).refuse("unavailable")
  await client.receive(...client.socket.sent.filter(({ ref }) => ref).map(({ ref }) => ({ type: "ok", ref })))
  let seconds = 1
  while (seconds < 20 && !await countsAfter(client, 1_000)) seconds += 1
  assert.ok(seconds >= 3 && seconds <= 14, `after ${seconds} s`)
})

Deno.test("entries that cross a count are counted once, and cause no further count", async () => {
  const client = await open()
  const [listed, late, newer] = [3, 4, 5].map((seq) => entry(seq, "mention", inThread))
  await client.receive(readElsewhere)
  await client.advance(300)
  await client.receive(notified(listed), notified(newer))
  await (await client.request(route)).respond(listOf(late, listed))
  await client.receive(notified(late))
  const { inbox } = client
  assert.deepEqual([inbox.unread, inbox.threadCalls, inbox.storedPage({ unread: true }).items.length], [3, 3, 3])
  assert.equal(await countsAfter(client, 1_000), 0)
})

Deno.test("a slow node gets one count at a time, and then three times as long to rest", async () => {
  const client = await open()
  for (let event = 0; event < 3; event += 1) {
    await client.receive(readElsewhere)
    assert.equal(await countsAfter(client, 400), 1)
  }
  await (await client.request(route)).respond(listOf())
  assert.deepEqual([await countsAfter(client, 1_500), await countsAfter(client, 4_000)], [0, 1])
})

Deno.test("a refused count is repeated later, unless the user waits for it", async () => {
  for (const isAwaited of [false, true]) {
    const client = await open()
    await client.receive(readElsewhere)
    await client.advance(300)
    await (await client.request(route)).refuse("unavailable")
    if (isAwaited) client.inbox.recount(0)
    assert.deepEqual([await countsAfter(client, 1_000), await countsAfter(client, 3_100)], [Number(isAwaited), 1])
  }
})

Deno.test("a count that hangs on a lost link does not delay the next", async () => {
  const client = await open()
  await client.receive(readElsewhere)
  await client.advance(300)
  await client.reconnect([{}], { notifications: listOf() })
  await client.receive(readElsewhere)
  assert.equal(await countsAfter(client, 400), 2)
})

Deno.test("the members of a large channel do not count together, also after many events", async () => {
  const { random } = Math
  try {
    Math.random = () => 0.5
    const client = await open({ member_count: 300 })
    Math.random = () => 0
    await client.receive(...[3, 4, 5].map((seq) => withoutMessage(entry(seq, "mention"))))
    assert.deepEqual([await countsAfter(client, 2_000), await countsAfter(client, 1_400)], [0, 1])
  } finally {
    Math.random = random
  }
})

Deno.test("with more unread entries than are listed, only the deletion of an old message causes a count", async () => {
  const lists = { notifications: { ...listOf(entry(9, "mention")), unread: 500 } }
  const client = await openClient([{ seq: 9, read_seq: 2, unread: 7 }], undefined, lists)
  await client.receive(created(message(10)), revised(11, "deleted", tombstone(10)))
  assert.equal(await countsAfter(client, 1_000), 0)
  await client.receive(revised(12, "deleted", tombstone(4)))
  assert.equal(await countsAfter(client, 1_000), 1)
})

Deno.test("while a count is incomplete, only the deletion of a mention brings the next one forward", async () => {
  for (const [seq, counts] of [[2, 0], [3, 1]]) {
    const [client, mention] = [await open(), entry(3, "mention")]
    await client.receive(created(mention.message), readElsewhere)
    await client.advance(300)
    await (await client.request(route)).respond({ ...listOf(mention), unavailable_channel_ids: ["chn_other"] })
    await client.receive(revised(4, "deleted", tombstone(seq)))
    assert.equal(await countsAfter(client, 1_500), counts)
  }
})
