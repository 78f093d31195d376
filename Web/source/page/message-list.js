// The log of a channel. All of its pages have a place (`sheets.js`); those near the window are read and drawn.

import { changed, watch } from "../log/changes.js"
import { channels } from "../log/channel.js"
import { commands } from "../log/commands.js"
import { outbox } from "../log/outbox.js"
import { pageOf } from "../log/pages.js"
import { me, people } from "../log/people.js"
import { readTo } from "../log/reading.js"
import { connection } from "../log/socket.js"
import { phrases } from "../phrases.js"
import { element, named } from "./element.js"
import { openMembers } from "./later.js"
import { noteRow } from "./message-row.js"
import { MessageTools } from "./message-tools.js"
import { readOut } from "./notice.js"
import { plainText } from "./rich-text.js"
import { drawLetters, Rows } from "./rows.js"
import { Sheets } from "./sheets.js"
import { dateOf } from "./times.js"

const passing = 60 // ms: what the scroll bar only flies past is not asked for.
const endMargin = 60
const fewUnread = 12

export class MessageList {
  #isAtEnd = true
  #height = 0

  /** `onmove` is told whether the end of the log is in sight. */
  constructor(channel, onmove) {
    this.channel = channel
    this.onmove = onmove
    this.editing = null
    this.heard = channel.seq
    this.lastRead = lastReadOf(channel)
    this.isEarly = connection.state !== "live"
    this.letters = element("div.letters")
    this.notes = element("div.notes")
    this.element = element(
      "div.scroller",
      { role: "log", "aria-live": "off", "aria-label": phrases.messagesIn(channel.title), tabindex: 0 },
    )
    this.sheets = new Sheets(this.element, (sheet, height) => this.#scrolled(sheet, height))
    this.element.append(element("div.sheet", {}, beginning(channel), this.sheets.element, this.letters, this.notes))
    this.tools = new MessageTools(this)
    const sizes = new ResizeObserver(() => this.#isAtEnd && this.toEnd())
    sizes.observe(this.element.firstChild)
    sizes.observe(this.element) // A phone's keyboard takes height away.
    this.element.addEventListener("scroll", () => this.#moved(), { passive: true })
    watch([channel, people], this.element, () => this.draw())
    watch(connection, this.element, () => this.isEarly && this.draw())
    watch(outbox, this.element, () => this.#drawLetters())
    watch(
      commands,
      this.element,
      () => this.notes.replaceChildren(...commands.notesIn(channel.id).map(noteRow)),
    )
  }

  /**
   * Goes to where one reads on, once the list is in the page and things have heights: a message that was asked for, the
   * first new one where there are many, or the end.
   */
  open(seq) {
    if (seq) this.seek(seq)
    else if (this.channel.unread > fewUnread) this.seek(this.lastRead + 1, { block: "start" })
    else {
      // What is held is painted with the page, not a frame later, and the rest is asked for at once.
      const last = this.sheets.length - 1
      for (const page of [last - 1, last]) if (page >= 0) this.#show(page)
      this.toEnd()
    }
  }

  async seek(seq, { block = "center" } = {}) {
    this.#isAtEnd = false
    await this.#show(pageOf(seq))
    const row = this.#rowAt(seq)
    row?.scrollIntoView({ block })
    if (block === "center") row?.classList.add("sought")
    this.#moved()
  }

  draw() {
    this.sheets.grow(this.channel.seq)
    if (document.hidden && this.channel.unread > 0) this.lastRead = Math.min(this.lastRead, this.channel.read_seq)
    const firstNew = this.#firstAfter(this.lastRead)
    for (const sheet of this.sheets.drawn) {
      const messages = this.#shown(sheet.page)
      if (messages) {
        this.#drawSheet(sheet, messages, { before: this.#lastBefore(sheet.page), firstNew, editing: this.editing })
      } else this.#show(sheet.page) // The page was forgotten, or could not be read.
    }
    if (this.isEarly) this.#catchUp()
    else if (this.#isAtEnd && !document.hidden) readTo(this.channel, this.channel.seq)
    this.#readOut()
  }

  /** Shows what this device held until all events since then are in. Only then it is known what is new. */
  #catchUp() {
    if (connection.state !== "live" || this.channel.seq < this.channel.countedTo) return
    this.isEarly = false
    this.lastRead = lastReadOf(this.channel)
    if (this.#isAtEnd) this.open()
    this.draw()
  }

  /** The list is silent for screen readers, or scrolling up would talk; what is new is read out by itself. */
  #readOut() {
    const last = this.#lastBefore(this.sheets.length)
    if (last?.seq > this.heard && last.user_id !== me.id) {
      readOut(`${people.authorOf(last).display_name}: ${plainText(last)}`)
    }
    this.heard = this.channel.seq
  }

  edit(seq) {
    this.editing = seq
    changed(this.channel)
  }

  toEnd() {
    this.element.scrollTop = this.element.scrollHeight
  }

  #drawSheet(sheet, messages, places) {
    sheet.element.style.height = ""
    sheet.element.classList.remove("blank")
    sheet.rows.draw(messages, places)
  }

  #scrolled(sheet, height) {
    if (!sheet.isNear) this.sheets.clear(sheet, height)
    else if (this.channel.pages.at(sheet.page)) this.#show(sheet.page)
    else setTimeout(() => sheet.isNear && this.#show(sheet.page), passing)
  }

  async #show(page) {
    const sheet = this.sheets.at(page)
    sheet.rows ??= new Rows(sheet.element, { endEdit: () => this.edit(null) })
    if (!(await this.channel.pages.load(page))) return
    await people.know(this.channel.pages.at(page).map((message) => message.user_id))
    this.draw()
  }

  /** Replies stand in their threads, and a deleted message is kept only where replies hang on it. */
  #shown(page) {
    return this.channel.pages.at(page)?.filter((message) =>
      !message.thread_id && (!message.deleted_at || message.reply_count > 0)
    )
  }

  #lastBefore(page) {
    if (page === 0) return null
    const above = this.#shown(page - 1)
    return above && (above.at(-1) ?? this.#lastBefore(page - 1))
  }

  #firstAfter(seq) {
    for (let page = pageOf(seq + 1); page < this.sheets.length; page += 1) {
      const found = this.#shown(page)?.find((message) => message.seq > seq)
      if (found) return found.seq
    }
  }

  #rowAt(seq) {
    const rows = [...this.sheets.element.querySelectorAll(".message")]
    return rows.find((row) => row.message.seq >= seq) ?? rows.at(-1)
  }

  #moved() {
    const { scrollTop, scrollHeight, clientHeight } = this.element
    const isAtEnd = scrollHeight - scrollTop - clientHeight < endMargin
    const hasGrown = scrollHeight > this.#height
    this.#height = scrollHeight
    // What has come meanwhile moved the end, not the reader.
    if (this.#isAtEnd && !isAtEnd && hasGrown) return this.toEnd()
    if (isAtEnd && !this.#isAtEnd && !this.isEarly) readTo(this.channel, this.channel.seq)
    this.#isAtEnd = isAtEnd
    this.onmove(isAtEnd)
  }

  #drawLetters() {
    const last = this.#lastBefore(this.sheets.length)
    drawLetters(this.letters, outbox.of(this.channel.id), last)
  }
}

const lastReadOf = ({ unread, read_seq }) => (unread > 0 ? read_seq : Infinity)

function beginning(channel) {
  const { id, isDirect, sign, topic, created_at, archived_at } = channel
  const mayAdd = channels.has(id) && !isDirect && !archived_at && me.role !== "guest"
  return element(
    "header.beginning",
    {},
    element("h2", {}, named(sign)),
    topic && element("p", {}, named(topic)),
    element("p", {}, phrases.begunOn(dateOf(created_at))),
    mayAdd && element("button.secondary", { type: "button", onclick: () => openMembers(channel) }, phrases.addPeople),
  )
}
