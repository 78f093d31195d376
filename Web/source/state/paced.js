// @ts-check
// Paces the requests that events cause, so that a slow node gets fewer of them.

export const idleFactor = 3 // After a request, the link rests three times as long as it took.
const spreadPerMember = 20 // All members get the same event. Together they then make 50 requests a second.
const spreadMax = 600_000
const badgeSpreadMax = 10_000
const retryMin = 2_000
const backoffMin = 5_000
const restMax = 30_000

/** @param {{ member_count: number }} [channel] */
export const spreadOf = (channel) => Math.min((channel?.member_count ?? 0) * spreadPerMember, spreadMax)

/**
 * For what the user may be looking at.
 * @param {{ member_count: number }} [channel]
 */
export const shortSpreadOf = (channel) => Math.min(spreadOf(channel), badgeSpreadMax)

/** Pauses that grow with the time for which a node has been refusing, however many requests it has refused. */
export class Backoff {
  #since = Infinity

  nextPause() {
    this.#since = Math.min(this.#since, Date.now())
    return Math.min(Math.max(Date.now() - this.#since, backoffMin), restMax) * (1 + Math.random())
  }

  reset() {
    this.#since = Infinity
  }
}

/** Work that runs once for a burst of requests, one run at a time, and again after a failure that may pass. */
export class Paced {
  #dueAt = Infinity
  #restUntil = 0
  /** @type {object | null} */
  #running = null
  #failures = 0
  // Drawn once for each run. The earliest of a burst's many draws would be the same moment on every device.
  #share = Math.random()
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer
  #isUrgent = false

  /**
   * @param {() => Promise<unknown>} work
   * @param {() => boolean} mayRetry
   */
  constructor(work, mayRetry) {
    this.work = work
    this.mayRetry = mayRetry
  }

  /**
   * Runs the work after `delay` and a random part of `spread`. A delay of 0 also skips the rest, and overtakes a run.
   * @param {number} delay
   */
  request(delay, spread = 0) {
    const dueAt = Date.now() + delay + this.#share * spread
    if (dueAt >= this.#dueAt && delay > 0) return
    this.#dueAt = dueAt
    this.#isUrgent ||= delay === 0
    this.#schedule()
  }

  #schedule() {
    clearTimeout(this.#timer)
    if (this.#dueAt === Infinity || (this.#running && !this.#isUrgent)) return
    // The limit also holds when the device's clock is set back.
    const wait = Math.min(Math.max(this.#dueAt, this.#restUntil) - Date.now(), 2 * restMax)
    this.#timer = setTimeout(() => this.#run(), this.#isUrgent ? 0 : Math.max(wait, 0))
  }

  async #run() {
    const began = Date.now()
    this.#dueAt = Infinity
    this.#isUrgent = false
    this.#share = Math.random()
    const run = this.#running = {}
    const mustRetry = await this.work().then(() => false, (error) => {
      if (!error.code) console.error(error) // A node's refusal has a code, and is no fault of the client.
      return error.passes && this.mayRetry()
    })
    if (run !== this.#running) return
    this.#running = null
    this.#restUntil = Date.now() + Math.min((Date.now() - began) * idleFactor, restMax)
    if (mustRetry) {
      const pause = Math.min(retryMin * 2 ** this.#failures, restMax) * (1 + this.#share)
      this.#dueAt = this.#restUntil = Math.max(this.#restUntil, Date.now() + pause)
    }
    this.#failures = mustRetry ? this.#failures + 1 : 0
    this.#schedule()
  }

  /** Call it after a reconnect. A run that hangs on the lost link must not delay those on the new one. */
  restart() {
    this.#running = null
    this.#restUntil = this.#failures = 0
    this.#schedule()
  }
}

/**
 * The same for work on many things, such as channels. Each is worked on once for a burst, one after the other.
 * @template Key
 */
export class PacedSet {
  /** @type {Set<Key>} */
  #keys = new Set()
  /** @type {Key | null} */
  #current = null

  /**
   * @param {(key: Key) => Promise<unknown>} work
   * @param {() => boolean} mayRetry
   */
  constructor(work, mayRetry) {
    this.paced = new Paced(async () => {
      /** @type {{ code?: string }[]} */
      const failures = []
      for (const key of [...this.#keys]) {
        this.#keys.delete(this.#current = key)
        await work(key).catch((error) => {
          if (error.passes) this.#keys.add(key)
          if (error.passes || !error.code) failures.push(error)
        })
        if (failures.at(-1)?.code === "overloaded" && mayRetry()) break
      }
      this.#current = null
      if (failures.length) throw failures.at(-1)
    }, mayRetry)
  }

  /** @param {Key} key */
  add(key, spread = 0) {
    this.#keys.add(key)
    this.paced.request(1, spread)
  }

  /**
   * Whether its work is waiting or running.
   * @param {Key} key
   */
  has(key) {
    return this.#keys.has(key) || this.#current === key
  }
}
