import assert from "node:assert/strict"
import { openClient } from "./kit/client.js"
import { ada, general } from "./kit/frames.js"

/** Sends a text in a workspace whose bot offers these commands. Without a list, the server cannot be reached. */
async function send(text, names) {
  const client = await openClient()
  const { commands } = await client.import("commands")
  const sending = commands.send(general, text)
  for (let tries = 0; tries < 3; tries += 1) {
    const [list] = await client.pending("GET /v1/commands")
    await (names ? list?.respond({ items: names.map((name) => ({ name, bot_id: ada })) }) : list?.drop())
  }
  const [request] = await client.pending("POST /v1/commands")
  await request?.respond({})
  return {
    builtIn: await sending,
    toBot: request?.body.text,
    posted: client.outbox.of(general, null)[0]?.text,
    refusal: commands.notesIn(client.channel)[0]?.refusal,
  }
}

const nothing = { builtIn: undefined, toBot: undefined, posted: undefined, refusal: undefined }

Deno.test("a built-in command is handed to the caller, and is not posted", async () => {
  assert.deepEqual(await send("/Topic  Ship it", []), { ...nothing, builtIn: { name: "topic", words: "Ship it" } })
  assert.deepEqual(await send("/msg @ben", []), { ...nothing, builtIn: { name: "dm", words: "@ben" } })
  assert.deepEqual(await send("/me", []), { ...nothing, builtIn: { name: "me", words: "" } })
})

Deno.test("a bot's command comes before a built-in one", async () => {
  for (const name of ["remind", "shrug", "me"]) {
    assert.deepEqual(await send(`/${name} now`, [name]), { ...nothing, toBot: `/${name} now` })
  }
})

Deno.test("/me, /shrug and paths are messages", async () => {
  const cases = { "/ME waves": "/me waves", "/shrug oh well": "oh well ¯\\_(ツ)_/¯", "/status/200": "/status/200" }
  for (const [text, posted] of Object.entries(cases)) assert.deepEqual(await send(text, []), { ...nothing, posted })
})

Deno.test("without a connection /shrug waits in the outbox, and other commands are refused", async () => {
  assert.equal((await send("/shrug")).posted, "¯\\_(ツ)_/¯")
  const { refusal, ...rest } = await send("/leave")
  assert.match(refusal, /Cannot reach/)
  assert.deepEqual({ ...rest, refusal: undefined }, nothing)
})

Deno.test("a command of another product is not posted", async () => {
  const { refusal, posted } = await send("/giphy cats", [])
  assert.match(refusal, /\/giphy is not a command here/)
  assert.equal(posted, undefined)
})
