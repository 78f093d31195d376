// How a refresh is retried.

import assert from "node:assert/strict"
import { Browser, Storage } from "./kit/browser.js"
import { ada } from "./kit/frames.js"

const route = "POST /auth/refresh"
const place = "roost.session"

const session = (number) => ({ user_id: ada, access_token: `a${number}`, refresh_token: `r${number}`, until: 0 })
const response = (number) => ({ user: { id: ada }, ...session(number), expires_in: 900 })
const stored = (page) => JSON.parse(page.storage.getItem(place))

/** Pass an earlier page to reload it. */
async function load(earlier) {
  const page = new Browser(earlier?.storage ?? new Storage())
  if (!earlier) page.storage.setItem(place, JSON.stringify(session(1)))
  return Object.assign(page, await page.import("session"))
}

Deno.test("a refresh stores its key before it is sent, and repeats it", async () => {
  const page = await load()
  const renewal = page.renew()
  const first = await page.request(route)
  const key = first.headers["idempotency-key"]
  assert.match(key, /^[0-9a-f]{24}$/)
  assert.equal(stored(page).refresh_key, key)
  await first.refuse("outcome_unknown")
  await page.advance(0)
  const second = await page.request(route)
  assert.deepEqual([second.body.refresh_token, second.headers["idempotency-key"]], ["r1", key])
  await second.respond(response(2))
  assert.equal(await renewal, "a2")
  assert.equal(stored(page).refresh_key, undefined)

  page.renew()
  assert.notEqual((await page.request(route)).headers["idempotency-key"], key)
})

Deno.test("a page that is reloaded during a refresh repeats the key", async () => {
  const page = await load()
  page.renew()
  const { headers } = await page.request(route)
  const reloaded = await load(page)
  reloaded.renew()
  assert.equal((await reloaded.request(route)).headers["idempotency-key"], headers["idempotency-key"])
})

for (
  const [name, end] of Object.entries({
    response: (request) => request.respond(response(2)),
    refusal: (request) => request.refuse("invalid_refresh_token"),
  })
) {
  Deno.test(`a late ${name} leaves the newer tokens of another tab`, async () => {
    const page = await load()
    const renewal = page.renew()
    const request = await page.request(route)
    await page.otherTabStores(place, session(3))
    await end(request)
    assert.equal(await renewal, "a3")
    assert.deepEqual(stored(page), session(3))
  })
}

Deno.test("a refusal of the stored token signs out", async () => {
  const page = await load()
  const renewal = assert.rejects(page.renew(), { code: "invalid_refresh_token" })
  await (await page.request(route)).refuse("invalid_refresh_token")
  await renewal
  assert.equal(stored(page), null)
})
