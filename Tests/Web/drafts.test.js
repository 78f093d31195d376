// Which requests a draft costs.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, general } from "./kit/frames.js"

const list = "GET /v1/users/me/drafts"
const put = `PUT /v1/users/me/drafts/${general}`
const remove = `DELETE /v1/users/me/drafts/${general}`
const notice = { type: "draft.updated", channel_id: general }

/** Without a response, the client would give up its socket. */
const answerFrames = (client) =>
  client.receive(...client.sent("presence.watch").map(({ ref }) => ({ type: "ok", ref })))

async function open(client) {
  Object.assign(client, await client.import("other-drafts"))
  await answerFrames(client)
  await client.advance(300)
  await (await client.request(list)).respond({ items: [] })
  return client
}

async function typing(text) {
  const client = await open(await openClient())
  client.drafts.keep(general, null, text)
  return client
}

async function requestsAfter(client, milliseconds) {
  await client.advance(milliseconds)
  return client.requests.map(({ route }) => route).filter((route) => route.includes("/drafts"))
}

Deno.test("a message that is sent within the pause costs no request for its draft", async () => {
  const client = await typing("Hello")
  await client.advance(9_999)
  client.drafts.keep(general, null, "")
  assert.deepEqual(await requestsAfter(client, 20_000), [])
})

Deno.test("a shared draft costs one PUT and one DELETE, whether the notice or the response is first", async () => {
  const client = await typing("Hello")
  assert.deepEqual(await requestsAfter(client, 10_000), [put])
  await client.receive(notice)
  await (await client.request(put)).respond({})
  client.drafts.keep(general, null, "")
  assert.deepEqual(await requestsAfter(client, 1_000), [remove])
  await (await client.request(remove)).respond({})
  await client.receive(notice)
  assert.deepEqual(await requestsAfter(client, 20_000), [])
})

for (const type of ["blur", "hashchange", "pagehide", "visibilitychange"]) {
  Deno.test(`${type} shares a draft at once`, async () => {
    const client = await typing("Hello")
    document.hidden = type === "visibilitychange"
    if (document.hidden) document.dispatchEvent(new Event(type))
    else await client.dispatch(type)
    const { body, keepalive } = await client.request(put)
    assert.deepEqual([body, keepalive], [{ text: "Hello" }, true])
  })
}

Deno.test("drafts beyond the browser's allowance for closing tabs are sent as ordinary requests", async () => {
  const client = await open(await openClient())
  for (const seq of [1, 2, 3, 4]) client.drafts.keep(general, `${general}.${seq}`, "ä".repeat(8_000))
  await client.dispatch("pagehide")
  assert.deepEqual((await client.pending(put)).map(({ keepalive }) => keepalive), [true, true, true, false])
})

Deno.test("another device's change right after one's own is fetched", async () => {
  const client = await typing("Hello")
  await client.dispatch("blur")
  await (await client.request(put)).respond({})
  await client.receive(notice, notice)
  await client.advance(300)
  await (await client.request(list)).respond({ items: [{ channel_id: general, text: "From the phone" }] })
  assert.equal(client.drafts.of(general), "From the phone")
})

for (const [theirs, requests, left] of [["Hel", [remove], ""], ["From the phone", [], "From the phone"]]) {
  Deno.test(`sending deletes a draft from elsewhere only if it was part of the message: ${theirs}`, async () => {
    const client = await typing("Hello")
    await client.receive(notice)
    client.drafts.keep(general, null, "")
    assert.deepEqual(await requestsAfter(client, 300), [list])
    await (await client.request(list)).respond(listOf(theirs))
    assert.deepEqual([await requestsAfter(client, 0), client.drafts.of(general)], [requests, left])
  })
}

Deno.test("a draft whose PUT has failed may be on the server, and is deleted", async () => {
  const client = await typing("Hello")
  await client.dispatch("blur")
  await (await client.request(put)).refuse("outcome_unknown")
  client.drafts.keep(general, null, "")
  await client.advance(300)
  await (await client.request(list)).respond(listOf("Hello"))
  assert.deepEqual(await requestsAfter(client, 0), [remove])
})

Deno.test("after a reload, a draft that was not shared outlasts the server's list and is sent", async () => {
  const client = await openClient()
  client.drafts.recall([[general, { text: "Hello", isShared: false }]])
  client.drafts.sync()
  await open(client)
  assert.equal(client.drafts.of(general), "Hello")
  assert.deepEqual((await client.request(put)).body, { text: "Hello" })
})

Deno.test("the last keystrokes of a closed tab replace the older text in the store", async () => {
  const client = await openClient()
  client.storage.setItem(`roost.drafts.${ada}`, JSON.stringify({ [general]: { text: "Hello", closedAt: 0 } }))
  client.drafts.recall([[general, { text: "Hell", isShared: false }]])
  client.drafts.sync({ items: [] })
  assert.deepEqual((await client.request(put)).body, { text: "Hello" })
})

for (const [when, seconds, text] of [["after", 60, "From the phone"], ["before", -60, "Hello"]]) {
  Deno.test(`of a closed tab's text and one that the server got ${when} it closed, the newer stays`, async () => {
    const closed = await typing("Hello")
    await closed.dispatch("pagehide")
    const updated_at = new Date(Date.now() + 1000 * seconds).toISOString()
    const client = await openClient([{}], closed.storage)
    client.drafts.recall([])
    client.drafts.sync({ items: [{ channel_id: general, text: "From the phone", updated_at }] })
    assert.equal(client.drafts.of(general), text)
    assert.equal((await client.pending(put)).length, Number(text === "Hello"))
  })
}

const listOf = (text, age = 0) => ({
  items: [{ channel_id: general, text, updated_at: new Date(Date.now() - age).toISOString() }],
})
const versions = ({ drafts, otherDrafts }) => [drafts.of(general), otherDrafts.of(general).join()]

function sleep() {
  const { now } = Date
  Date.now = () => now() + 600_000
}

for (
  const [name, ours, theirs, age, expected, requests] of [
    ["an older text gives way", "Hi, about", "A long answer", 0, ["A long answer", "Hi, about"], []],
    ["a newer text stays", "Hi, about", "A long answer", 700_000, ["Hi, about", "A long answer"], [put]],
    ["a text that was continued is not offered", "Hi", "Hi, Ben", 0, ["Hi, Ben", ""], []],
    ["an unchanged draft on the server is no conflict", "Hi", "Shared", 0, ["Hi", ""], [put]],
    ["clearing deletes no other text", "", "A long answer", 700_000, ["A long answer", ""], []],
    ["clearing deletes no later text that was part of it", "", "Share", 0, ["Share", ""], []],
    ["clearing deletes the text that was shown", "", "Shared", 700_000, ["", ""], [remove]],
  ]
) {
  Deno.test(`after a break, ${name}`, async () => {
    const client = await open(await openClient())
    client.drafts.sync(listOf("Shared"))
    await client.disconnect()
    client.drafts.keep(general, null, ours)
    await client.dispatch("blur")
    sleep()
    await client.accept([{}], { drafts: listOf(theirs, age) })
    assert.deepEqual([versions(client), await requestsAfter(client, 1_000)], [expected, requests])
  })
}

for (const isInFlight of [false, true]) {
  Deno.test(`a ${isInFlight ? "request" : "pause"} that outlasts a sleep replaces no newer draft`, async () => {
    const client = await typing("Hi, about")
    if (isInFlight) await client.dispatch("blur")
    sleep()
    await (isInFlight ? (await client.request(put)).drop() : client.advance(10_000))
    assert.deepEqual(await requestsAfter(client, 300), [list])
    await (await client.request(list)).respond(listOf("A long answer"))
    assert.deepEqual([versions(client), await requestsAfter(client, 1_000)], [["A long answer", "Hi, about"], []])
  })
}

Deno.test("a text that was written here can be brought back after another device has replaced it", async () => {
  const client = await typing("A long answer")
  await client.dispatch("blur")
  await (await client.request(put)).respond({})
  await client.receive(notice, notice)
  await client.advance(300)
  await (await client.request(list)).respond(listOf("Hi, about"))
  assert.deepEqual(versions(client), ["Hi, about", "A long answer"])
})

const changedAt = ({ query }) => Date.parse(query.changed_at)

Deno.test("a text that was written offline is saved with the time of its last change", async () => {
  const client = await open(await openClient())
  await client.disconnect()
  client.drafts.keep(general, null, "Hi, about")
  const writtenAt = Date.now()
  sleep()
  await client.accept([{}], { drafts: { items: [{ ...listOf("Elsewhere").items[0], thread_id: `${general}.1` }] } })
  assert.ok(Math.abs(changedAt(await client.request(put)) - writtenAt) < 60_000)
})

Deno.test("an edit is newer than the draft that it follows, although the server's clock is ahead", async () => {
  const client = await open(await openClient())
  const shared = listOf("Hi", -600_000)
  client.drafts.sync(shared)
  client.drafts.keep(general, null, "Hi, Ben")
  await client.dispatch("blur")
  assert.equal(changedAt(await client.request(put)), Date.parse(shared.items[0].updated_at) + 1)
})

for (const [when, age, other] of [["before", 60_000, "A shared paragraph. Yes"], ["after", -60_000, ""]]) {
  Deno.test(`a similar text that was written ${when} ours was saved is ${other ? "a" : "no"} conflict`, async () => {
    const client = await typing("A shared paragraph. Yes")
    await client.dispatch("blur")
    await (await client.request(put)).respond({})
    await client.receive(notice, notice)
    await client.advance(300)
    await (await client.request(list)).respond(listOf("A shared paragraph. No", age))
    assert.deepEqual(versions(client), ["A shared paragraph. No", other])
  })
}

Deno.test("a draft that is refused as older after a reconnect gives way to the newer one", async () => {
  const client = await open(await openClient())
  await client.disconnect()
  client.drafts.keep(general, null, "Hi, about")
  sleep()
  await client.accept([{}], { drafts: { items: [] } })
  await (await client.request(put)).refuse("conflict")
  await client.advance(300)
  await (await client.request(list)).respond(listOf("A long answer"))
  assert.deepEqual(versions(client), ["A long answer", "Hi, about"])
})

Deno.test("a list that an overloaded node keeps refusing is fetched again", async () => {
  const client = await open(await openClient())
  await client.receive(notice)
  for (const pause of [300, 2_000, 4_000]) {
    await client.advance(pause)
    await (await client.request(list)).refuse("overloaded")
  }
  assert.deepEqual([await requestsAfter(client, 4_900), await requestsAfter(client, 5_500)], [[], [list]])
})
