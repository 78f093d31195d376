// The channels in the sidebar, a row each. A windowful is there at once. The others follow while the browser has nothing
// else to do, and stay: whoever searches the page, tabs through it or has it read out finds all of them.

import { watch } from "../../state/changes.js"
import { channels, unavailable } from "../../state/channel.js"
import { drafts } from "../../state/drafts.js"
import { people, presence } from "../../state/people.js"
import { numeral, phrases } from "../../phrases.js"
import { channelSign } from "../channels/channel-sign.js"
import { closeConversation } from "../channels/conversations.js"
import { arrange, element, iconButton, named } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { route } from "../shell/route.js"

const atOnce = 40
const rowHeight = 30
const whenIdle = globalThis.requestIdleCallback ?? ((work) => setTimeout(work, 50)) // Safari has none.

export class ChannelRows {
  element = element("ul.places")
  #rows = new Map() // channel → { item, link, draw }
  #order = []
  #room = Math.ceil(innerHeight / rowHeight)
  #isFilling = false
  #here = null

  /** Shows the channels that `admits` takes, by the order of `compare`. */
  constructor(admits, compare) {
    this.admits = admits
    this.compare = compare
    watch(route, this.element, () => this.#markHere())
  }

  draw() {
    // The order of before is nearly that of now, and a list in order is sorted in one pass.
    const all = this.#order.length ? new Set([...this.#order, ...channels.values()]) : channels.values()
    const isHere = (channel) => this.admits(channel) && channels.get(channel.id) === channel
    this.#order = [...all].filter(isHere).sort(this.compare)
    for (const channel of this.#rows.keys()) if (!isHere(channel)) this.#rows.delete(channel)
    this.#fill()
  }

  /** After a change that is none of the channels themselves. Rows that show nothing of it stay as they are. */
  refresh(concerns = () => true) {
    for (const [channel, { draw }] of this.#rows) if (concerns(channel)) draw()
  }

  #fill() {
    arrange(this.element, this.#order.slice(0, this.#room).map((channel) => this.#row(channel).item))
    if (this.#room >= this.#order.length || this.#isFilling) return
    this.#isFilling = true
    whenIdle(() => {
      this.#isFilling = false
      this.#room += atOnce
      this.#fill()
    })
  }

  #row(channel) {
    if (!this.#rows.has(channel)) {
      this.#rows.set(channel, makeRow(channel))
      if (channel.id === route.channelId) this.#markHere()
    }
    return this.#rows.get(channel)
  }

  #markHere() {
    const link = this.#rows.get(channels.get(route.channelId))?.link
    if (link === this.#here) return
    this.#here?.removeAttribute("aria-current")
    link?.setAttribute("aria-current", "page")
    this.#here = link
  }
}

function makeRow(channel) {
  const link = element("a", { href: `#/c/${channel.id}` })
  let shown = null
  const draw = () => {
    const { type, title, unread, muted, calls, others } = channel
    const hasDraft = Boolean(drafts.of(channel.id))
    const faces = others.map((id) => [presence.status.get(id), people.get(id).avatar_url])
    const isDown = unavailable.has(channel.id)
    const state = [type, title, unread, muted, calls, hasDraft, isDown, faces].join("\n")
    if (state === shown) return // Most changes of a channel are none for its row.
    shown = state
    link.classList.toggle("unread", unread > 0 && !muted)
    link.classList.toggle("unavailable", isDown)
    link.replaceChildren(
      channelSign(channel),
      element("span.title", {}, named(title)),
      hasDraft ? element("span.state.draft", { title: phrases.draft }, icon("pencil")) : "",
      muted ? element("span.state", { title: phrases.muted }, icon("silent")) : "",
      isDown ? element("span.state", { title: phrases.notAvailable }, icon("clock"), unseen(phrases.notAvailable)) : "",
      badge(channel),
    )
  }
  watch(channel, link, draw)
  // Keyboards and phones close a conversation in its menu.
  const close = channel.isDirect &&
    iconButton("close", phrases.closeConversation, () => closeConversation(channel), { tabindex: -1 })
  return { item: element("li", {}, link, close), link, draw }
}

function badge({ calls, unread, muted, isDirect }) {
  if (calls > 0) {
    return element("span.badge.calls", {}, upTo99(calls), unseen(isDirect ? phrases.unread : phrases.mentions(calls)))
  }
  return unread > 0 && !muted ? element("span.badge", {}, upTo99(unread), unseen(phrases.unread)) : ""
}

export const upTo99 = (count) => (count > 99 ? "99+" : numeral(count))
export const unseen = (text) => element("span.unseen", {}, ` ${text}`)
