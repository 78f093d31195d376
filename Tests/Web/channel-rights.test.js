// The client's rules against the table that the server's tests read too.

import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, ben, channelOf, general, timeOf } from "./kit/frames.js"

const rows = Deno.readTextFileSync(new URL("channel-rights.txt", import.meta.url))
  .split("\n").filter((line) => line && !line.startsWith("#"))

const policies = (isMember) => [
  {},
  { post_right: "owners" },
  { reply_right: "owners" },
  { add_right: "owners" },
  { post_right: "owners", reply_right: "owners", add_right: "owners", poster_ids: isMember ? [ada] : [] },
]

Deno.test("the client decides each channel right as the server does", async () => {
  const client = await openClient([])
  const { may, managesChannel, me } = await client.import("channel-rights", "rights", "people")
  assert.ok(rows.length > 0)
  for (const row of rows) {
    const [type, role, member, state, ...expected] = row.split(/ +/)
    const found = []
    me.role = role
    for (const policy of policies(member !== "none").slice(0, expected.length)) {
      const archived_at = state === "archived" ? timeOf(1) : null
      const channel = new client.Channel(channelOf({ type, archived_at, created_by: ben, ...policy }))
      client.channels.clear()
      if (member !== "none") client.channels.set(general, channel)
      const rights = () => ["set_topic", "post", "reply", "pin", "add_members"].map((action) => may(channel, action))
      // The first call asks for the user's role in the channel, if it matters.
      rights()
      const manages = !channel.isDirect && managesChannel(channel)
      for (const request of await client.pending(`GET /v1/channels/${general}/members/${ada}`)) {
        await request.respond({ role: member })
      }
      found.push([await manages, ...rights()].map((isAllowed, index) => isAllowed ? "mtpria"[index] : "-").join(""))
    }
    assert.deepEqual(found, expected, row)
  }
})
