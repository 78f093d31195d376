// How the person has arranged the sidebar: own sections, and the order within all of them. This browser keeps it.

import { changed } from "./changes.js"

const placeOf = (person) => `roost.sections.${person}`

class Sections {
  /** `{ id, name }`, from the top. */
  own = []
  /** "name", "activity", or "" for channels by name and people by activity. */
  order = ""
  #homes = {} // channel → section
  #person = null

  constructor() {
    addEventListener("storage", ({ key }) => key === placeOf(this.#person) && this.recall(this.#person))
  }

  recall(person) {
    const { own = [], order = "", homes = {} } = JSON.parse(localStorage.getItem(placeOf(person)) ?? "{}")
    Object.assign(this, { own, order })
    this.#person = person
    this.#homes = homes
    changed(this)
  }

  erase(person) {
    localStorage.removeItem(placeOf(person))
  }

  /** The id of the channel's own section, if it has one. */
  of(channel) {
    return this.#homes[channel.id]
  }

  /** Returns the id of the new section. */
  add(name) {
    const id = Math.max(0, ...this.own.map((section) => section.id)) + 1
    this.own.push({ id, name })
    this.#keep()
    return id
  }

  /** Without an id the channel goes back to its usual place. */
  put(channel, id) {
    this.#homes[channel.id] = id
    this.#keep()
  }

  rename(id, name) {
    this.own = this.own.map((section) => (section.id === id ? { id, name } : section))
    this.#keep()
  }

  /** One place up (-1) or down (1). */
  shift(id, way) {
    const index = this.own.findIndex((section) => section.id === id)
    if (index >= 0) this.own.splice(Math.max(index + way, 0), 0, ...this.own.splice(index, 1))
    this.#keep()
  }

  remove(id) {
    this.own = this.own.filter((section) => section.id !== id)
    this.#homes = Object.fromEntries(Object.entries(this.#homes).filter(([, home]) => home !== id))
    this.#keep()
  }

  sortBy(order) {
    this.order = order
    this.#keep()
  }

  #keep() {
    const { own, order } = this
    localStorage.setItem(placeOf(this.#person), JSON.stringify({ own, order, homes: this.#homes }))
    changed(this)
  }
}

export const sections = new Sections()
