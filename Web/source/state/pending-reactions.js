// @ts-check
// The user's reactions that are not in the log yet. They show at once, and outlive the connection and the tab. Sending
// one twice changes nothing, so any tab sends what waits.

import { changed } from "./changes.js"
import { knownCluster } from "./cluster.js"
import { Problem } from "./http.js"
import { me } from "./people.js"
import { ask, connection } from "./socket.js"

/** @import { Message, Reaction } from "../../types/api.js" */
/** @typedef {{ message_id: string, emoji: string, isOn: boolean, cluster: string | null }} Choice */

const retryDelay = 1_000
const eventWait = 3_000 // The event may follow the response, and a repeated reaction has none.

/** @param {string} person */
const placeOf = (person) => `roost.pending-reactions.${person}`
/** @type {(one: Choice, other: Choice) => boolean} */
const isSameReaction = (one, other) => one.message_id === other.message_id && one.emoji === other.emoji
/** @type {(one: Choice, other: Choice) => boolean} */
const isSameChannel = (one, other) => one.message_id.split(".")[0] === other.message_id.split(".")[0]
/** @param {Reaction} group */
const isOwn = ({ user_ids }) => user_ids.includes(me.id)

class PendingReactions {
  /**
   * Why the server refused the last one. The view that reports it clears it.
   * @type {string | null}
   */
  refusal = null
  #place = ""
  /** @type {Choice[]} */
  #waiting = []
  /** @type {Set<Choice>} */
  #confirmed = new Set()
  /**
   * A message names only the first twenty people of an emoji. These are known to include the user too: "ID emoji".
   * @type {Set<string>}
   */
  #unnamed = new Set()
  #isSending = false

  constructor() {
    addEventListener("storage", ({ key }) => key === this.#place && this.#read())
  }

  /** @param {string} person */
  recall(person) {
    this.#place = placeOf(person)
    this.#read()
  }

  /** @param {string} person */
  erase(person) {
    localStorage.removeItem(placeOf(person))
  }

  /** @type {(message_id: string, emoji: string, isOn: boolean) => void} */
  set(message_id, emoji, isOn) {
    const choice = { message_id, emoji, isOn, cluster: knownCluster() }
    this.#write([...this.#read().filter((each) => !isSameReaction(each, choice)), choice])
    this.flush()
  }

  /**
   * A message's reactions as they will be.
   * @type {(message: Message) => Array<Reaction & { isWaiting?: boolean }>}
   */
  shownOn({ id, reactions }) {
    const known = reactions.map((group) =>
      this.#unnamed.has(`${id} ${group.emoji}`) && group.count > group.user_ids.length && !isOwn(group)
        ? { ...group, user_ids: [...group.user_ids, me.id] }
        : group
    )
    return [...this.#confirmed, ...this.#waiting].filter(({ message_id }) => message_id === id)
      .reduce((groups, choice) => withChoice(groups, choice, !this.#confirmed.has(choice)), known)
  }

  /**
   * Takes the event of a reaction.
   * @type {(reaction: { message_id: string, emoji: string, user_id: string }, isOn: boolean) => void}
   */
  arrived({ message_id, emoji, user_id }, isOn) {
    if (user_id !== me.id) return
    this.#unnamed.delete(`${message_id} ${emoji}`)
    const event = { message_id, emoji, isOn, cluster: null }
    const found = [...this.#confirmed].find((each) => isSameReaction(each, event) && each.isOn === isOn)
    if (found) this.#forget(found)
  }

  async flush() {
    if (this.#isSending || connection.state !== "live") return
    const [choice] = this.#read()
    if (!choice) return
    this.#isSending = true
    const isSettled = await this.#send(choice)
    this.#isSending = false
    if (!isSettled) {
      // A channel that is unavailable must not hold up the others.
      this.#write(this.#read().toSorted((one, other) => +isSameChannel(one, choice) - +isSameChannel(other, choice)))
      return void setTimeout(() => this.flush(), retryDelay)
    }
    // The user may have chosen the opposite meanwhile.
    this.#write(this.#read().filter((each) => !isSameReaction(each, choice) || each.isOn !== choice.isOn))
    this.flush()
  }

  /**
   * False if it has to be sent again.
   * @param {Choice} choice
   */
  async #send(choice) {
    const { message_id, emoji, isOn, cluster } = choice
    if (cluster !== knownCluster()) return true // After a restore, the ID may be another message's.
    try {
      await ask(isOn ? "react" : "unreact", { message_id, emoji })
      this.#confirmed.add(choice)
      setTimeout(() => {
        if (isOn && this.#confirmed.has(choice)) this.#unnamed.add(`${message_id} ${emoji}`)
        this.#forget(choice)
      }, eventWait)
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem
      if (problem.passes) return false
      this.refusal = problem.message
    }
    return true
  }

  /** @param {Choice} choice */
  #forget(choice) {
    if (this.#confirmed.delete(choice)) changed(this)
  }

  #read() {
    this.#waiting = JSON.parse(localStorage.getItem(this.#place) ?? "[]")
    changed(this)
    return this.#waiting
  }

  /** @param {Choice[]} choices */
  #write(choices) {
    this.#waiting = choices
    if (choices.length) localStorage.setItem(this.#place, JSON.stringify(choices))
    else localStorage.removeItem(this.#place)
    changed(this)
  }
}

/** @type {(groups: Reaction[], choice: Choice, isWaiting: boolean) => Reaction[]} */
function withChoice(groups, { emoji, isOn }, isWaiting) {
  const group = groups.find((each) => each.emoji === emoji) ?? { emoji, count: 0, user_ids: [] }
  if (isOwn(group) === isOn) return groups
  const others = group.user_ids.filter((id) => id !== me.id)
  const next = { emoji, count: group.count + (isOn ? 1 : -1), user_ids: isOn ? [...others, me.id] : others, isWaiting }
  const all = groups.includes(group) ? groups.map((each) => (each === group ? next : each)) : [...groups, next]
  return all.filter(({ count }) => count > 0)
}

export const pendingReactions = new PendingReactions()
