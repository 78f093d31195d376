// The client's state in a fake browser, signed in and connected. The test plays the node.

import assert from "node:assert/strict"
import { Browser, settle, Storage } from "./browser.js"
import { ada, channelOf, general, ready } from "./frames.js"

/** `channels` has the fields in which each channel differs from #general. Pass an earlier `storage` to reload. */
export async function openClient(channels = [{}], storage = new Storage(), lists = undefined) {
  storage.setItem("roost.session", JSON.stringify({ user_id: ada, access_token: "token", until: Date.now() + 900_000 }))
  const client = new Client(storage)
  Object.assign(client, await client.import("workspace", "channel", "outbox", "sections", "drafts", "socket"))
  client.outbox.recall(ada)
  client.sections.recall(ada)
  client.enter()
  await client.accept(channels, lists)
  return client
}

class Client extends Browser {
  get channel() {
    return this.channels.get(general)
  }

  get socket() {
    return this.sockets.at(-1)
  }

  /** The frames of a type that the client has sent on its present socket. */
  sent(type) {
    return this.socket.sent.filter((frame) => frame.type === type)
  }

  receive(...frames) {
    for (const frame of frames) this.socket.onmessage({ data: JSON.stringify(frame) })
    return settle()
  }

  /** The same, and then waits for the requests that a small channel's members spread over time. */
  async receiveAndWait(...frames) {
    await this.receive(...frames)
    await this.advance(50)
  }

  disconnect() {
    this.socket.onclose({ code: 1006 })
    return settle()
  }

  /** Lets the client connect, and returns its `auth` frame. `more` has further fields of `ready`. */
  async accept(channels, lists, more = {}) {
    await this.advance(0)
    assert.deepEqual(this.socket.sent, [], "the client has opened a new socket")
    await this.socket.onopen()
    await this.receive({ ...ready(channels.map(channelOf)), lists, ...more })
    return this.sent("auth")[0]
  }

  async reconnect(channels, lists, more) {
    await this.disconnect()
    return await this.accept(channels, lists, more)
  }

  /** Loads a page of #general, which needs one request. */
  async load(page, items, seq = this.channel.seq) {
    const loading = this.channel.pages.load(page)
    await (await this.request("GET /v1/messages")).respond({ items, seq })
    assert.equal(await loading, true)
  }

  /** The seqs of the messages in a page of #general, or undefined if it is not loaded. */
  seqs(page) {
    return this.channel.pages.at(page)?.map(({ seq }) => seq)
  }
}
