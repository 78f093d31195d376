// Which requests a draft costs.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, general } from "./kit/frames.js"

const list = "GET /v1/users/me/drafts"
const put = `PUT /v1/users/me/drafts/${general}`
const remove = `DELETE /v1/users/me/drafts/${general}`
const notice = { type: "draft.updated", channel_id: general }

async function open(client) {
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

Deno.test("a draft that another tab may have shared is deleted", async () => {
  const client = await typing("Hello")
  await client.receive(notice)
  client.drafts.keep(general, null, "")
  assert.deepEqual(await requestsAfter(client, 0), [remove])
})

Deno.test("a draft whose PUT has failed may be on the server, and is deleted", async () => {
  const client = await typing("Hello")
  await client.dispatch("blur")
  await (await client.request(put)).refuse("outcome_unknown")
  client.drafts.keep(general, null, "")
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
  client.drafts.sync()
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
