// A field in which one chooses several people by name.

import { channels } from "../../state/channel.js"
import { personScore } from "../../state/name-match.js"
import { me, people } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { avatar } from "./avatar.js"
import { element, iconButton } from "../widgets/element.js"
import { Lookup, OptionList } from "../widgets/option-list.js"
import { plainName, signed } from "./signed.js"

const shownMax = 6
const scoreMin = 3 // Letters that only appear in order would choose the wrong person too easily.

export class PeoplePicker {
  /** The chosen user ids. */
  chosen = []
  #chips = element("span.chips")
  #status = element("p.quiet", { role: "status" })
  #entering = Promise.resolve()

  /** `admits` tells who may be chosen. With `suggests`, an empty field offers the latest conversation partners. */
  constructor({ label, max, admits = () => true, suggests = false, autofocus = false, chosen = [] }) {
    Object.assign(this, { max, admits, suggests, chosen })
    this.field = element("input", { type: "text", autofocus, "aria-label": label, placeholder: phrases.typeName })
    this.list = new OptionList(this.field, phrases.people, {
      onpick: ({ key }) => this.#pick(key),
      onenter: () => this.#enter(),
    })
    this.lookup = new Lookup((text) => people.search(text), () => this.#draw({ isAnswered: true }))
    this.field.addEventListener("input", () => {
      this.#draw()
      this.lookup.soon(this.#typed)
    })
    this.field.addEventListener("keydown", ({ key, repeat }) => {
      if (key === "Backspace" && !repeat && !this.field.value) this.#remove(this.chosen.at(-1))
    })
    const box = element("div.picker-box", { onclick: () => this.field.focus() }, this.#chips, this.field)
    this.element = element("div.people-picker", {}, box, this.list.element, this.#status)
    this.#draw()
  }

  /** The chosen ids, including a name that was typed but not confirmed. Rejects if that name matches nobody. */
  async values() {
    await this.#entering
    if (this.#typed) await this.#takeTyped()
    if (this.#typed) throw new Error(phrases.unknownName(this.#typed))
    return this.chosen
  }

  get #typed() {
    return this.field.value.trim().replace(/^@/, "")
  }

  #enter() {
    if (this.list.isMoved) this.#pick(this.list.selected.key)
    else if (this.#typed) this.#takeTyped()
    else this.field.form.requestSubmit()
  }

  /** Empties the field at once, so that the next name can be typed while the server is asked about this one. */
  #takeTyped() {
    const text = this.#typed
    this.field.value = ""
    this.#draw()
    this.#entering = this.#entering.then(async () => {
      await this.lookup.now(text)
      const [best] = this.#matches(text)
      if (best && this.chosen.length < this.max) this.#add(best.id)
      else this.field.value = [text, this.field.value].filter(Boolean).join(" ")
      this.#draw({ isAnswered: true })
    })
    return this.#entering
  }

  #pick(id) {
    this.field.value = ""
    this.#add(id)
    this.#draw()
  }

  #add(id) {
    if (!this.chosen.includes(id)) this.chosen = [...this.chosen, id]
  }

  #remove(id) {
    this.chosen = this.chosen.filter((each) => each !== id)
    this.#draw()
  }

  #matches(text) {
    return people.accounts
      .filter((person) => this.#isOffered(person))
      .map((person) => ({ person, score: personScore(person, text) - (person.id === me.id ? 0.5 : 0) }))
      .filter(({ score }) => score >= scoreMin)
      .sort((one, other) => other.score - one.score)
      .map(({ person }) => person)
  }

  #suggestions() {
    if (!this.suggests) return []
    const recent = [...channels.values()].filter((channel) => channel.isDirect)
      .sort((one, other) => (other.last_message_at ?? "").localeCompare(one.last_message_at ?? ""))
      .flatMap(({ others }) => others.map((id) => people.get(id)))
    return [...new Set([...recent, ...people.accounts])]
      .filter((person) => person.id !== me.id && !person.is_bot && this.#isOffered(person))
  }

  #isOffered(person) {
    return person.username && !person.deactivated_at && !this.chosen.includes(person.id) && this.admits(person)
  }

  #draw({ isAnswered = false } = {}) {
    const text = this.#typed
    const isFull = this.chosen.length >= this.max
    const found = isFull ? [] : text ? this.#matches(text) : this.#suggestions()
    this.list.show(found.slice(0, shownMax).map(option), { selectsFirst: Boolean(text) })
    this.#chips.replaceChildren(...this.chosen.map((id) => this.#chip(id)))
    const isUnknown = text && !found.length && isAnswered
    this.#status.textContent = isFull ? phrases.peopleLimit(this.max) : isUnknown ? phrases.nobodyFound : ""
  }

  #chip(id) {
    const person = people.get(id)
    const remove = iconButton("close", phrases.removeNamed(plainName(person)), () => this.#remove(id))
    return element("span.chip", {}, signed(person), remove)
  }
}

const option = (person) => ({
  key: person.id,
  picture: avatar(person.id),
  title: person.id === me.id ? phrases.yourself(person.display_name) : person.display_name,
  note: [person.role === "guest" && phrases.guest, `@${person.username}`, person.title].filter(Boolean).join(" · "),
})
