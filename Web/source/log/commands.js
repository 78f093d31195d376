// Commands with a slash, which bots carry out. What was asked here and what a bot answers to the asker alone are notes: they
// are kept nowhere, and gone with the page.

import { phrases } from "../phrases.js"
import { clientId } from "./apps.js"
import { changed } from "./changes.js"
import { outbox } from "./outbox.js"
import { me, people, peopleIn } from "./people.js"
import { get, post } from "./rest.js"

const listLasts = 30_000
const notesMax = 50
const foreignCommand =
  /^\/(active|archive|away|dm|dnd|giphy|invite|join|kick|leave|me|msg|mute|remind|rename|search|shrug|status|topic|who)(?=\s|$)/i

/** Why a text that starts with a command of other chat products is not posted, or undefined. */
export function commandRefusal(text) {
  const [command] = text.match(foreignCommand) ?? []
  return command && !commands.offers(text) ? phrases.noSuchCommand(command) : undefined
}

class Commands {
  /** `{name, hint, about, bot_id}` */
  offered = []
  #readAt = -Infinity
  #notes = []
  #hearing = Promise.resolve()

  /** Resolves when the list is new enough. */
  async read() {
    if (Date.now() - this.#readAt < listLasts) return
    const { items } = await get("/v1/commands")
    await people.know(items.map((command) => command.bot_id))
    this.offered = items
    this.#readAt = Date.now()
  }

  offers(text) {
    const name = text.slice(1).split(/\s/, 1)[0].toLowerCase()
    return this.offered.some((command) => command.name === name)
  }

  /** A text that begins with a path, or with a command that is known neither here nor elsewhere, is a message. */
  async send(channelId, text, threadId = null, isAlsoInChannel = false) {
    const typed = { channel_id: channelId, text, ...(threadId && { thread_id: threadId }) }
    try {
      await this.read()
    } catch (problem) {
      // What may be a command is not shown to the channel. Older nodes have none.
      if (problem.passes) return this.#add({ ...typed, user_id: me.id, refusal: problem.message })
    }
    if (!this.offers(text)) {
      const refusal = commandRefusal(text)
      return refusal
        ? this.#add({ ...typed, user_id: me.id, refusal })
        : outbox.send(channelId, text, threadId, [], isAlsoInChannel)
    }
    const note = this.#add({ ...typed, user_id: me.id })
    try {
      await post("/v1/commands", { ...typed, client_id: clientId })
    } catch (problem) {
      this.#replace(note, { ...note, refusal: problem.message })
    }
  }

  /** A note waits for the names in it, and what replaces or deletes it must not overtake it. */
  hear(frame) {
    const isDeleted = frame.type === "ephemeral.deleted"
    const known = isDeleted || people.know(peopleIn(frame))
    this.#hearing = Promise.all([this.#hearing, known]).then(() => {
      const old = frame.ephemeral_id && this.#notes.find((note) => note.ephemeral_id === frame.ephemeral_id)
      const note = { ...frame, thread_id: frame.thread_id ?? undefined }
      if (isDeleted) this.discard(old)
      else if (old) this.#replace(old, note)
      else this.#add(note)
    })
  }

  notesIn(channelId, threadId) {
    return this.#notes.filter((note) => note.channel_id === channelId && note.thread_id === threadId)
  }

  discard(note) {
    this.#notes = this.#notes.filter((each) => each !== note)
    changed(this)
  }

  #replace(old, note) {
    this.#notes = this.#notes.map((each) => (each === old ? note : each))
    changed(this)
  }

  #add(note) {
    this.#notes = [...this.#notes, note].slice(-notesMax)
    changed(this)
    return note
  }
}

export const commands = new Commands()
