// @ts-check
// The connection to one other seat. The later seat makes every offer, so offers never cross. An offer has the three tracks
// for good, so turning a camera or a screen on needs no node.

import { Problem } from "../http.js"
import { configurationOf, Gathering } from "./relay.js"

/** @import { Ice, RelayTrouble } from "./relay.js" */
/** @import { Devices, Source } from "./devices.js" */

/**
 * `round` counts the offers, so that what belongs to an earlier one is dropped.
 * @typedef {{ round: number, description?: RTCSessionDescriptionInit, candidates?: RTCIceCandidateInit[] }} Signal
 * @typedef {{
 *   devices: Devices, ice: () => Promise<Ice>, signal: (to: number, data: Signal) => Promise<unknown>, changed: () => void,
 * }} Host
 */

/** @type {Source[]} */
const sources = ["microphone", "camera", "screen"]
const connectTimeout = 15_000
const connectTimeoutMax = 60_000
const restartDelay = 5_000 // A short loss of packets heals by itself.
const resendDelay = 1_000
const candidatesMax = 50

/** Asks the other side to send almost nothing during silence. Most seats are silent, and each sends to all others. */
const withSilenceOmitted = (sdp = "") => sdp.replaceAll("useinbandfec=1", "$&;usedtx=1")

export class Peer {
  /** What the other side says that it sends. */
  sends = { microphone: true, camera: false, screen: false }
  /**
   * Why there is no connection, once that has lasted.
   * @type {RelayTrouble | "silent" | "blocked" | null}
   */
  trouble = null
  hasConnected = false

  #connection = new RTCPeerConnection({ bundlePolicy: "max-bundle" })
  #gathering = new Gathering(this.#connection)
  #channel = this.#connection.createDataChannel("state", { negotiated: true, id: 0 })
  #wasConnected = false
  #round = 0
  #answeredRound = 0
  /** @type {Signal[]} */
  #unsent = []
  #isSending = false
  #work = Promise.resolve()
  #timer = 0

  /**
   * @param {{ seat: number, user_id: string }} other
   * @param {boolean} offers
   * @param {Host} host
   */
  constructor({ seat, user_id }, offers, host) {
    this.seat = seat
    this.userId = user_id
    this.offers = offers
    this.host = host
    this.#connection.onicecandidate = ({ candidate }) => candidate && this.#sendCandidate(candidate.toJSON())
    this.#connection.onconnectionstatechange = () => this.#followState()
    this.#channel.onopen = () => this.#tellState()
    this.#channel.onmessage = ({ data }) => {
      const sent = String(data).split(" ")
      for (const source of sources) this.sends[source] = sent.includes(source)
      host.changed()
    }
    this.#wait()
    if (!offers) return
    for (const source of sources) this.#connection.addTransceiver(source === "microphone" ? "audio" : "video")
    this.#inTurn(() => this.#offer())
  }

  get isConnected() {
    return this.#connection.connectionState === "connected"
  }

  get #isClosed() {
    return this.#connection.signalingState === "closed"
  }

  /** From 0 to 1. */
  get loudness() {
    if (!this.isConnected || !this.sends.microphone) return 0
    return this.#transceiver("microphone")?.receiver.getSynchronizationSources()[0]?.audioLevel ?? 0
  }

  /**
   * What arrives from the other side's source.
   * @param {Source} source
   */
  track(source) {
    return this.#transceiver(source)?.receiver.track ?? null
  }

  /** Sends what this device captures now. */
  followDevices() {
    this.#tellState()
    this.#inTurn(() => this.#attachTracks())
  }

  /** @param {Signal} signal */
  hear(signal) {
    this.#inTurn(() => this.#take(signal))
  }

  close() {
    clearTimeout(this.#timer)
    this.#unsent = []
    this.#connection.close()
  }

  /** @param {Source} source */
  #transceiver(source) {
    return this.#connection.getTransceivers().at(sources.indexOf(source))
  }

  /**
   * A step that fails leaves the connection unmade, which `#retry` reports and repeats.
   * @param {() => Promise<unknown>} step
   */
  #inTurn(step) {
    this.#work = this.#work.then(() => (this.#isClosed ? null : step())).then(this.host.changed, (error) => {
      if (!this.#isClosed && !(error instanceof Problem)) console.warn(`Call, seat ${this.seat}:`, error)
    })
  }

  /** A restart needs new credentials, because the relay refuses expired ones. */
  async #configure() {
    const configuration = configurationOf(await this.host.ice())
    this.#connection.setConfiguration({ ...this.#connection.getConfiguration(), ...configuration })
    this.#gathering.restart()
  }

  async #offer() {
    await this.#configure()
    await this.#attachTracks()
    const offer = await this.#connection.createOffer({ iceRestart: true })
    await this.#describe(this.#round + 1, offer)
  }

  /** @param {Signal} signal */
  async #take({ round, description, candidates = [] }) {
    if (description?.type === "offer" && !this.offers && round > this.#round) {
      // The round before has had its time. The new one gets its own, or its gathering would be judged half done.
      if (this.#round > 0 && !this.isConnected && !this.hasConnected) this.trouble = this.#findTrouble()
      if (!this.isConnected) this.#wait()
      await this.#configure()
      await this.#connection.setRemoteDescription(description)
      for (const transceiver of this.#connection.getTransceivers()) transceiver.direction = "sendrecv"
      await this.#attachTracks()
      await this.#describe(round, await this.#connection.createAnswer())
      this.#answeredRound = round
    } else if (description?.type === "answer" && round === this.#round && round > this.#answeredRound) {
      await this.#connection.setRemoteDescription(description)
      this.#answeredRound = round
      if (!this.isConnected) this.#wait() // Only now can the routes be tried.
    }
    if (round !== this.#answeredRound) return
    // One that this browser cannot use, such as a late one of the round before, leaves the others.
    await Promise.allSettled(candidates.map((candidate) => this.#connection.addIceCandidate(candidate)))
  }

  /**
   * @param {number} round
   * @param {RTCSessionDescriptionInit} description
   */
  async #describe(round, description) {
    await this.#connection.setLocalDescription(description)
    this.#round = round
    this.#unsent = [{ round, description: { type: description.type, sdp: withSilenceOmitted(description.sdp) } }]
    this.#flush()
  }

  async #attachTracks() {
    for (const source of sources) await this.#transceiver(source)?.sender.replaceTrack(this.host.devices.tracks[source])
  }

  #tellState() {
    if (this.#channel.readyState !== "open") return
    this.#channel.send(sources.filter((source) => this.host.devices.sends(source)).join(" "))
  }

  /** @param {RTCIceCandidateInit} candidate */
  #sendCandidate(candidate) {
    // The first signal may be in flight. Candidates that come meanwhile share one.
    const batch = this.#unsent.slice(1).at(-1)?.candidates
    if (batch && batch.length < candidatesMax) batch.push(candidate)
    else this.#unsent.push({ round: this.#round, candidates: [candidate] })
    this.#flush()
  }

  /** One at a time, because they must arrive in order. Either side's node may be away for a while. */
  async #flush() {
    if (this.#isSending) return
    this.#isSending = true
    while (this.#unsent.length) {
      const [signal] = this.#unsent
      const isSent = await this.host.signal(this.seat, signal).then(() => true, () => false)
      if (!isSent) await new Promise((resolve) => setTimeout(resolve, resendDelay))
      else if (this.#unsent[0] === signal) this.#unsent.shift()
    }
    this.#isSending = false
  }

  #followState() {
    if (this.isConnected || this.#wasConnected) clearTimeout(this.#timer)
    if (this.isConnected) Object.assign(this, { hasConnected: true, trouble: null })
    else if (this.#wasConnected) this.#timer = setTimeout(() => this.#retry(), restartDelay)
    this.#wasConnected = this.isConnected
    this.host.changed()
  }

  #wait() {
    clearTimeout(this.#timer)
    if (this.#isClosed) return
    // A new offer voids what is under way, so a slow device needs longer rounds. The first failures may be lost signals.
    const doublings = this.hasConnected ? 0 : Math.max(this.#round - 2, 0)
    this.#timer = setTimeout(() => {
      this.trouble = this.#findTrouble()
      this.host.changed()
      this.#retry()
    }, Math.min(connectTimeout * 2 ** doublings, connectTimeoutMax))
  }

  #retry() {
    this.#wait()
    if (this.offers) this.#inTurn(() => this.#offer())
  }

  #findTrouble() {
    if (this.#round === 0 || this.#answeredRound < this.#round) return "silent"
    return this.#gathering.trouble ?? "blocked"
  }
}
