// A thread's events, notifications, markers and responses take different routes, so any of them can be late.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, channelOf, created, general, message } from "./kit/frames.js"

const root = `${general}.1`
const reply = (seq) => message(seq, { thread_id: root })
const marker = (seq, unread) => ({ type: "thread.read", message_id: root, seq, unread })
const deletion = (seq, of) => ({ ...created({ ...reply(of), deleted: true }), type: "message.deleted", seq })
const notification = (seq, type = "thread") => ({
  type: "notification.created",
  notification: { id: `ntf_${seq}`, type, channel_id: general, message_id: reply(seq).id },
  message: reply(seq),
})

async function open() {
  const client = await openClient([{ seq: 9 }])
  await client.receive(created(reply(10)))
  return Object.assign(client, await client.import("threads"))
}

for (const [name, frame] of [["was read elsewhere", marker(10, 0)], ["was deleted", deletion(11, 10)]]) {
  Deno.test(`a late notification does not count a reply that ${name}`, async () => {
    const client = await open()
    await client.receiveAndWait(frame, notification(10))
    assert.equal(client.threads.unread.size, 0)
    assert.deepEqual(await client.pending(`GET /v1/threads/${root}`), [])
  })

  Deno.test(`a late response does not count a reply that ${name}`, async () => {
    const client = await open()
    await client.receiveAndWait(notification(10, "mention"))
    const request = await client.request(`GET /v1/threads/${root}`)
    await client.receive(frame)
    await request.respond({ read_seq: 1, unread: 1, following: true })
    assert.equal(client.threads.unread.size, 0)
    await client.advance(1_000)
    await (await client.request(`GET /v1/threads/${root}`)).respond({ read_seq: 1, unread: 2, following: true })
    assert.equal(client.threads.newReplies(root), 2)
  })
}

Deno.test("a marker's late response does not undo another device's marker", async () => {
  const client = await open()
  await client.receive(notification(10), created(reply(11)), notification(11))
  client.threads.read(root, 10)
  await client.advance(500)
  const request = await client.request(`PUT /v1/threads/${root}/read`)
  await client.receive(marker(10, 1), marker(11, 0))
  await request.respond({ unread: 1 })
  assert.equal(client.threads.unread.size, 0)
})

Deno.test("a marker's late response and frame do not hide the next reply", async () => {
  const client = await open()
  client.threads.read(root, 10)
  await client.advance(500)
  const request = await client.request(`PUT /v1/threads/${root}/read`)
  await client.receive(created(reply(11)), notification(11))
  await request.respond({ unread: 0 })
  await client.receive(marker(10, 0))
  assert.equal(client.threads.newReplies(root), 1)
})

const state = (seq, unread, following, counted_to) => ({ ...marker(seq, unread), following, counted_to })
const withheld = (seq) => ({ ...notification(seq), type: "notification.withheld" })
const muted = (seq) => ({ type: "notification.muted", message_id: reply(seq).id, reason: "thread" })

for (const notice of [notification, withheld, muted]) {
  for (
    const [name, frame, unread] of [
      ["a marker before it", state(9, 0, true, 9), 1],
      ["a marker that has counted it", state(5, 3, true, 10), 3],
      ["Unfollow on another device", state(5, 0, false, 10), 0],
    ]
  ) {
    Deno.test(`the ${notice.name} frame of a reply and ${name} give one count in both orders`, async () => {
      for (const frames of [[notice(10), frame], [frame, notice(10)]]) {
        const client = await open()
        await client.receiveAndWait(...frames)
        assert.equal(client.threads.newReplies(root), unread)
        assert.deepEqual(await client.pending(`GET /v1/threads/${root}`), [])
      }
    })
  }
}

Deno.test("a withheld notification counts in the Inbox, and alerts nobody", async () => {
  const client = await open()
  const [{ inbox }, alerts] = [await client.import("inbox"), []]
  inbox.listen((entry) => alerts.push(entry))
  await client.receive(withheld(10))
  assert.deepEqual([inbox.unread, alerts], [1, []])
})

Deno.test("before data version 8, the count after a pause marks the thread of a quiet entry", async () => {
  const client = await openClient([{ seq: 9 }], undefined, { notifications: { items: [], unread: 0 } })
  const { threads } = await client.import("threads")
  await client.receive({ type: "presence.changed", user_id: ada, status: "dnd" }, created(reply(10)))
  await client.advance(4_000)
  const entry = { ...notification(10).notification, message: reply(10) }
  await (await client.request("GET /v1/notifications")).respond({ items: [entry], unread: 1 })
  assert.deepEqual([...threads.unread], [root])
})

const called = (seq) => ({ ...muted(seq), reason: "mention" })
const notFollowing = { read_seq: 0, unread: 0, following: false }

Deno.test("only the first @channel in a thread that the user does not follow causes a request", async () => {
  const client = await open()
  await client.receiveAndWait(called(10))
  const request = await client.request(`GET /v1/threads/${root}`)
  await client.receive(created(reply(11)))
  await request.respond(notFollowing)
  await client.receive(created(reply(12)), called(12))
  await client.advance(5_000)
  assert.deepEqual(await client.pending(`GET /v1/threads/${root}`), [])
})

const naming = (message) => ({ ...message, parsed: { ...message.parsed, mentions: [ada] } })
const edit = (message) => ({ ...created(message), type: "message.edited", seq: 11 })

for (
  const [name, frame] of [
    ["the user's own reply", created({ ...reply(11), user_id: ada })],
    ["a reply that names the user", created(naming(reply(11)))],
    ["an edit of a reply that names the user", edit(naming(reply(10)))],
    ["an edit of the root that names the user", edit(naming(message(1, { reply_count: 1 })))],
  ]
) {
  for (const isLate of [true, false]) {
    const order = isLate ? "before" : "after"
    Deno.test(`an @channel counts if ${name} arrives ${order} the response that denies a follow`, async () => {
      const client = await open()
      await client.receiveAndWait(called(10))
      const first = await client.request(`GET /v1/threads/${root}`)
      if (isLate) await client.receive(frame)
      await first.respond(notFollowing)
      if (!isLate) await client.receive(frame)
      await client.advance(5_000)
      const earlier = await client.pending(`GET /v1/threads/${root}`)
      await client.receive(created(reply(12)), called(12))
      for (const request of earlier) await request.respond({ read_seq: 11, unread: 0, following: true })
      await client.advance(30_000)
      await (await client.request(`GET /v1/threads/${root}`)).respond({ read_seq: 11, unread: 1, following: true })
      assert.equal(client.threads.newReplies(root), 1)
    })
  }
}

Deno.test("the first reply in an open thread costs the author of its root no request", async () => {
  const client = await open()
  client.threads.noteFollowing(root, null)
  await client.receiveAndWait(notification(10))
  await client.advance(5_000)
  assert.equal(client.threads.newReplies(root), 1)
  assert.deepEqual(await client.pending(`GET /v1/threads/${root}`), [])
})

Deno.test("a reset that skips replies lists the unread threads", async () => {
  const client = await open()
  await client.receiveAndWait({ type: "channel.reset", channel_id: general, seq: 2_000 })
  await (await client.request("GET /v1/threads")).respond({ items: [{ root: message(1), unread: 2 }] })
  assert.equal(client.threads.newReplies(root), 2)
})

const left = { type: "channel.left", channel_id: general }
const joined = (seq) => ({ type: "channel.joined", channel_id: general, channel: channelOf({ seq }) })

for (const [name, frames] of [["left", [left]], ["left and joined again", [left, joined(12)]]]) {
  Deno.test(`a late response does not count a reply in a channel that the user has ${name}`, async () => {
    const client = await open()
    await client.receiveAndWait(notification(10, "mention"))
    const request = await client.request(`GET /v1/threads/${root}`)
    await client.receive(...frames)
    await request.respond({ read_seq: 1, unread: 1, following: true })
    assert.equal(client.threads.unread.size, 0)
  })
}

Deno.test("a thread that the user did not follow while away from its channel can become unread", async () => {
  const client = await open()
  await client.receiveAndWait(left, notification(10))
  await (await client.request(`GET /v1/threads/${root}`)).respond({ read_seq: 0, unread: 0, following: false })
  await client.receiveAndWait(joined(12), created(reply(13)), notification(13, "mention"))
  await client.advance(5_000)
  await (await client.request(`GET /v1/threads/${root}`)).respond({ read_seq: 12, unread: 1, following: true })
  assert.equal(client.threads.newReplies(root), 1)
})

Deno.test("a slow Mark as unread that fails does not bring back an outdated count", async () => {
  const client = await open()
  await client.receive(notification(10))
  const { markUnread } = await client.import("reading")
  const marked = markUnread(reply(10)).catch(() => {})
  await client.advance(5_000)
  await client.receive(marker(10, 0))
  await (await client.request(`PUT /v1/threads/${root}/unread`)).respond({ read_seq: 10, unread: 0, following: true })
  await client.advance(5_000)
  await marked
  await (await client.request(`GET /v1/threads/${root}`)).respond({ read_seq: 10, unread: 0, following: true })
  assert.equal(client.threads.unread.size, 0)
})

Deno.test("an outdated marker does not count the replies that the node's marker has passed", async () => {
  const client = await open()
  await client.receive(notification(10), created(reply(11)), notification(11))
  client.threads.read(root, 10)
  await client.advance(500)
  await (await client.request(`PUT /v1/threads/${root}/read`)).respond({ read_seq: 11, unread: 0 })
  assert.equal(client.threads.unread.size, 0)
})

Deno.test("an entry that arrives after the user's first reply in its thread is counted by the node", async () => {
  const client = await openClient([{ seq: 9 }], undefined, { notifications: { items: [], unread: 0 } })
  const { inbox } = await client.import("inbox")
  await client.receive(created(reply(10)), created({ ...reply(11), user_id: ada }), notification(10, "keyword"))
  await client.advance(4_000)
  await (await client.request("GET /v1/notifications")).respond({ items: [], unread: 0 })
  assert.equal(inbox.unread, 0)
})

Deno.test("a thread of a channel that has not been loaded yet can become unread", async () => {
  const client = await open()
  client.threads.listed("chn_omitted.1", 2)
  assert.equal(client.threads.newReplies("chn_omitted.1"), 2)
})
