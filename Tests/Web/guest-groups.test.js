// No frame tells a guest about groups, so the client reads them when its role changes.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada } from "./kit/frames.js"

const page = (...items) => ({ items, next_cursor: null })

Deno.test("the groups follow the user's change to a guest and back", async () => {
  const client = await openClient(undefined, undefined, { groups: page({ id: "grp_1", handle: "design" }) })
  const { groups, me } = await client.import("groups", "people")
  assert.equal(groups.all.length, 1)
  for (const [role, items] of [["guest", []], ["member", [{ id: "grp_2", handle: "sales" }]]]) {
    await client.receive({ type: "user.updated", user: { ...me, id: ada, role } })
    await (await client.request("GET /v1/groups")).respond(page(...items))
    assert.deepEqual(groups.all, items)
  }
})
