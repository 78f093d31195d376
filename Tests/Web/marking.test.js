// "Mark as read" and its undo, the counts of threads, and mentions that were read in the Inbox.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, ben, created, general, message, random, timeOf } from "./kit/frames.js"

const unread = { seq: 9, read_seq: 4, unread: 5, mentions: 1 }
const root = `${general}.1`
const countsOf = ({ unread, mentions }) => [unread, mentions]
const state = (channel_id, read_seq, unread) => ({ channel_id, read_seq, unread, mentions: 0 })

async function open(channels) {
  const client = await openClient(channels)
  return Object.assign(client, await client.import("reading", "threads", "inbox"))
}

const confirm = (client, frames) =>
  client.receive(...frames.map(({ ref, channel_id, seq }) => ({ type: "ok", ref, ...state(channel_id, seq, 0) })))

Deno.test("a channel looks read at once, and an early undo costs no request", async () => {
  const client = await open([unread])
  const undo = client.markAllRead([client.channel])
  assert.deepEqual(countsOf(client.channel), [0, 0])
  await undo()
  await client.advance(1_000)
  assert.deepEqual(countsOf(client.channel), [5, 1])
  assert.deepEqual(client.sent("read"), [])
  assert.ok(client.isHeld(general), "an open view must not read it again")
})

Deno.test("an undo waits for the marker that is on its way, and then moves it back", async () => {
  const client = await open([unread])
  const undo = client.markAllRead([client.channel])
  await client.advance(500)
  const done = undo()
  assert.deepEqual(await client.pending(`PUT /v1/channels/${general}/unread`), [])
  await confirm(client, client.sent("read"))
  const request = await client.request(`PUT /v1/channels/${general}/unread`)
  assert.deepEqual(request.body, { seq: 5 })
  await request.respond(state(general, 4, 5))
  await done
  assert.equal(client.channel.unread, 5)
})

Deno.test("2,000 channels are marked without exceeding the socket's rate limit", async () => {
  const client = await open(Array.from({ length: 2_000 }, (_, index) => ({ ...unread, id: `chn_${index}` })))
  await client.receive(
    ...client.socket.sent.filter(({ ref }) => ref).map(({ ref }) => ({ type: "ok", ref, items: [] })),
  )
  client.markAllRead(client.unreadChannels())
  assert.deepEqual(client.unreadChannels(), [])
  let answered = 0
  for (let second = 1; second <= 50; second += 1) {
    await client.advance(1_000)
    await confirm(client, client.sent("read").slice(answered))
    answered = client.sent("read").length
    assert.ok(answered <= second * 50)
  }
  assert.equal(new Set(client.sent("read").map(({ channel_id }) => channel_id)).size, 2_000)
})

Deno.test("what is marked offline is sent after the reconnect, without the messages since", async () => {
  const client = await open([unread])
  await client.disconnect()
  client.markAllRead([client.channel])
  await client.accept([{ ...unread, seq: 10, unread: 6 }])
  await client.advance(500)
  assert.deepEqual(client.sent("read").map(({ seq }) => seq), [9])
})

Deno.test("a refused marker brings the counts back", async () => {
  const client = await open([unread])
  client.markAllRead([client.channel])
  await client.advance(500)
  await client.receive({ type: "error", ref: client.sent("read")[0].ref, code: "unavailable", detail: "Down" })
  await client.receive({ type: "ok", ref: client.sent("read")[1].ref, ...state(general, 4, 5) })
  assert.equal(client.channel.unread, 5)
})

Deno.test("Unreads lists a muted channel only for a mention, and no archived one", async () => {
  const client = await open([
    { ...unread, muted: true },
    { ...unread, id: random, muted: true, mentions: 0 },
    { ...unread, id: "chn_old", archived_at: timeOf(9) },
  ])
  assert.deepEqual(client.unreadChannels(), [client.channel])
})

Deno.test("a thread is marked with its channel's last seq, and an undo restores its marker", async () => {
  const client = await open([{ seq: 9 }])
  client.threads.count(root, 2)
  const undo = client.markAllRead([], [{ id: root, read_seq: 5, unread: 2 }])
  assert.equal(client.threads.newReplies(root), 0)
  await client.advance(500)
  const marker = await client.request(`PUT /v1/threads/${root}/read`)
  assert.deepEqual(marker.body, { seq: 9 })
  await marker.respond({ unread: 0 })
  const done = undo()
  const back = await client.request(`PUT /v1/threads/${root}/unread`)
  assert.deepEqual(back.body, { seq: 6 })
  await back.respond({ unread: 2 })
  await done
  assert.equal(client.threads.newReplies(root), 2)
})

Deno.test("a thread's number of new replies is fetched once, and then follows the events", async () => {
  const client = await open([{ seq: 9 }])
  client.threads.begin([root])
  assert.deepEqual([client.threads.newReplies(root), client.threads.newReplies(root)], [1, 1])
  await (await client.request(`GET /v1/threads/${root}`)).respond({ unread: 4, following: true })
  const reply = message(10, { thread_id: root })
  await client.receive(created(reply), {
    type: "notification.created",
    notification: { id: "ntf_1", type: "thread", channel_id: general, message_id: reply.id },
    message: reply,
  })
  assert.equal(client.threads.newReplies(root), 5)
  assert.deepEqual(await client.pending(`GET /v1/threads/${root}`), [])
})

Deno.test("a mention that was read in the Inbox loses its badge, and the channel stays unread", async () => {
  const client = await open([{ ...unread, mentions: 2 }])
  const entry = (seq, read) => ({ id: `ntf_${seq}`, type: "mention", channel_id: general, message: message(seq), read })
  const counting = client.inbox.count(false, { items: [entry(8, false)], unread: 1 })
  const requests = await client.pending("GET /v1/notifications")
  // The mention at 3 is behind the marker, so the channel does not count it anyway.
  await requests.find(({ query }) => query.type === "mention")
    .respond({ items: [entry(8, false), entry(6, true), entry(3, true)] })
  await counting
  assert.deepEqual([client.channel.calls, client.channel.unread], [1, 5])
})

Deno.test("a draft in a thread is listed, and marks its channel", async () => {
  const client = await open([{}, { id: random }])
  client.drafts.keep(general, root, "half a reply")
  client.drafts.keep(random, null, "  ")
  client.drafts.keep("chn_left", null, `for ${ada}`)
  assert.deepEqual(client.drafts.all(), [{ channelId: general, threadId: root, text: "half a reply" }])
  assert.deepEqual([client.drafts.hasIn(general), client.drafts.hasIn(random)], [true, false])
})

Deno.test("a thread's marker is dropped when the user has left its channel", async () => {
  const client = await open([unread])
  client.threads.read(root, 7)
  await client.receive({ type: "channel.left", channel_id: general })
  await client.advance(1_000)
  assert.deepEqual(await client.pending(`PUT /v1/threads/${root}/read`), [])
})

Deno.test("an early undo loses no message that has arrived meanwhile", async () => {
  const client = await open([{ seq: 5, read_seq: 4, unread: 1 }])
  const undo = client.markAllRead([client.channel])
  await client.receive(created(message(6)))
  const done = undo()
  const request = await client.request(`PUT /v1/channels/${general}/unread`)
  assert.deepEqual(request.body, { seq: 5 })
  await request.respond(state(general, 4, 2))
  await done
  await client.advance(1_000)
  assert.deepEqual([client.channel.unread, client.sent("read")], [2, []])
})

Deno.test("marking a reply as unread waits for the thread's marker that is on its way", async () => {
  const client = await open([{ seq: 9 }])
  client.threads.read(root, 9)
  await client.advance(500)
  const marker = await client.request(`PUT /v1/threads/${root}/read`)
  const done = client.markUnread(message(9, { thread_id: root }))
  assert.deepEqual(await client.pending(`PUT /v1/threads/${root}/unread`), [])
  await marker.respond({ unread: 0 })
  await (await client.request(`PUT /v1/threads/${root}/unread`)).respond({ unread: 1 })
  await done
  assert.equal(client.threads.newReplies(root), 1)
})

Deno.test("the others hear of a marker only when the server has stored it", async () => {
  const client = await open([{ ...unread, type: "direct" }])
  const { learnPreferences } = await client.import("preferences")
  const route = `PUT /v1/channels/${general}/seen`
  client.channel.others = [ben]
  learnPreferences({ seen: true })
  client.markAllRead([client.channel])
  await client.advance(500)
  assert.deepEqual(await client.pending(route), [])
  await confirm(client, client.sent("read"))
  assert.equal((await client.pending(route)).length, 1)
})

Deno.test("offline, the threads that the client knows are marked, and an undo needs no node", async () => {
  const client = await open([unread])
  client.threads.count(root, 2)
  await client.disconnect()
  const list = await client.unreadThreads()
  assert.deepEqual(list, [{ id: root, read_seq: 1, unread: 2 }])
  const undo = client.markAllRead([client.channel], list)
  assert.deepEqual([client.channel.unread, client.threads.unread.size], [0, 0])
  await client.advance(500)
  for (let tries = 0; tries < 3; tries += 1) await (await client.pending(`PUT /v1/threads/${root}/read`))[0]?.drop()
  await undo()
  assert.deepEqual([client.channel.unread, client.threads.newReplies(root)], [5, 2])
})

Deno.test("entries that are only shown as read leave the Inbox's count, and come back", async () => {
  const client = await open([unread])
  const entry = (seq) => ({ id: `ntf_${seq}`, type: "reminder", channel_id: general, read: false })
  const answer = { items: [entry(2), entry(1)], unread: 2 }
  const counted = () => (client.inbox.count(false, answer), client.inbox.unread)
  const stop = client.inbox.showAsRead(["ntf_1"])
  assert.equal(counted(), 1)
  stop()
  assert.equal(counted(), 2)
})

Deno.test("a mention whose entry came after a count loses its badge too", async () => {
  const client = await open([unread])
  const entry = { id: "ntf_6", type: "mention", channel_id: general, message_id: `${general}.6` }
  const count = async (items) => {
    const counting = client.inbox.count(false, { items: [], unread: 0 })
    const requests = await client.pending("GET /v1/notifications")
    await requests.find(({ query }) => query.type === "mention").respond({ items })
    await counting
  }
  await count([])
  await client.receive({ type: "notification.created", notification: entry, message: message(6) })
  await count([{ ...entry, message: message(6), read: true }])
  assert.equal(client.channel.calls, 0)
})
