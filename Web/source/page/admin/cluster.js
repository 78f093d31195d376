// The cluster as a picture: a post for each node, and a bird on the wires for each group of channels (a shard) that the node
// leads. When a node is drained or dies, its birds fly to others.

import { nodes } from "../../log/nodes.js"
import { get, post } from "../../log/rest.js"
import { phrases } from "../../all-phrases.js"
import { locale } from "../../phrases.js"
import { confirm } from "../confirm.js"
import { element, named } from "../element.js"
import { sizeOf } from "../files/naming.js"
import { drawn, markPaths } from "../icons.js"
import { say } from "../notice.js"
import { backupPart } from "./backup.js"
import { conditionOf, copiesOfEach, isDown, troubles } from "./cluster-health.js"
import { integrityPart } from "./integrity.js"

const period = 2_000
const lagMax = 1_000
const conditions = {
  joining: phrases.nodeJoining,
  active: phrases.nodeActive,
  draining: phrases.nodeDraining,
  suspect: phrases.nodeSuspect,
  dead: phrases.nodeDead,
}

export function clusterPart() {
  const sky = new Sky()
  const summary = element("p.summary", { role: "status" })
  const cards = element("ul.nodes")
  const backup = backupPart()
  const integrity = integrityPart()
  const made = element(
    "section.cluster",
    {},
    backup.alarm,
    sky.element,
    summary,
    cards,
    element("p.quiet.legend", {}, phrases.clusterLegend),
    integrity.element,
    backup.element,
  )

  async function look() {
    const status = document.hidden ? null : await get("/v1/cluster").catch((problem) => say(problem.message))
    if (status) {
      draw(status)
      integrity.draw(status)
      await backup.refresh(status.nodes)
    }
    if (made.isConnected) setTimeout(look, period)
  }

  function draw(status) {
    const members = status.nodes.filter((node) => node.state !== "removed")
    sky.draw(members, status.shards)
    made.style.setProperty("--nodes", members.length)
    const told = sentences(members, status.shards)
    // A screen reader repeats a status whenever it is replaced.
    if (summary.textContent !== told.map(({ textContent }) => textContent).join("")) summary.replaceChildren(...told)
    const canDrain = members.filter(({ state }) => state === "active").length > 1
    const shown = members.map((node) => card(node, status.shards, canDrain))
    // What somebody is about to press must not be made anew under the pointer.
    if (cards.dataset.shown !== shown.join()) cards.replaceChildren(...shown.map((each) => each.element))
    cards.dataset.shown = shown.join()
    cards.querySelectorAll(".gauges").forEach((place, index) => {
      place.replaceChildren(...gauges(members[index], status.shards))
    })
  }

  setTimeout(look)
  return made
}

/** What an operator wants to know first. */
function sentences(members, shards) {
  const wrong = troubles(members, shards).map((text) => element("span.trouble", {}, text))
  // Shard 0 is the directory, which `--shards` does not count.
  const sizes = element("span", {}, phrases.sizes(members.length, shards.length - 1))
  return wrong.length ? [...wrong, sizes] : [sizes, element("span", {}, phrases.copies(copiesOfEach(shards)))]
}

/** `String(card)` tells whether it has changed. */
function card(node, shards, canDrain) {
  const led = shards.filter((shard) => shard.leader === node.id).length
  const replicas = shards.flatMap((shard) => shard.replicas.filter((replica) => replica.node_id === node.id))
  const behind = replicas.filter(({ lag }) => lag > lagMax).length
  const state = conditionOf(node)
  const facts = [
    phrases.leads(led),
    phrases.keeps(replicas.length),
    behind && phrases.behind(behind),
    phrases.version(node.versions.highest),
  ].filter(Boolean).join(" · ")
  return {
    toString: () => [node.id, node.name, state, facts, canDrain].join("|"),
    get element() {
      return element(
        "li",
        { "data-state": state },
        element("h2", {}, named(node.name), node.id === nodes.here && element("span.quiet", {}, ` ${phrases.thisOne}`)),
        element("p.condition", {}, conditions[state] ?? state),
        element("p.quiet", {}, facts),
        element("div.gauges"),
        state === "active" && canDrain &&
          element("button.secondary", { type: "button", onclick: () => askToDrain(node) }, phrases.askToDrain),
        state === "dead" &&
          element("button.secondary.grave", { type: "button", onclick: () => askToRemove(node) }, phrases.askToRemove),
      )
    },
  }
}

const tenths = new Intl.NumberFormat(locale, { minimumFractionDigits: 1, maximumFractionDigits: 1 })

/** A node that does not answer has no `usage`. */
function gauges({ id, state, usage }, shards) {
  const left = shards.filter(({ replicas }) => replicas.some(({ node_id }) => node_id === id)).length
  const drain = state === "draining" ? [gauge(phrases.shardsLeft(left), 1 - left / shards.length)] : []
  if (!usage) return drain
  const { disk_bytes, disk_free_bytes, disk_state, disk_reserve, load_percent, cores } = usage
  const load = load_percent / 100
  const full = 1 - disk_free_bytes / disk_bytes
  return [
    gauge(phrases.diskFree(sizeOf({ size: disk_free_bytes }), sizeOf({ size: disk_bytes })), full, full > 0.9),
    ...(disk_state === "full" ? [element("p.caution", {}, phrases.diskIsFull)] : []),
    ...(disk_reserve === "released" ? [element("p.caution", {}, phrases.reserveReleased)] : []),
    gauge(phrases.load(tenths.format(load), cores), load / cores, load > cores),
    ...drain,
  ]
}

function gauge(text, share, isHigh) {
  const made = element(isHigh ? "p.gauge.high" : "p.gauge", {}, text)
  made.style.setProperty("--share", `${100 * Math.min(share, 1)}%`)
  return made
}

const askToDrain = ({ id, name }) =>
  confirm({
    title: phrases.drainNode(name),
    text: phrases.draining,
    verb: phrases.drain,
    act: () => post(`/v1/cluster/nodes/${id}/drain`),
  })

const askToRemove = ({ id, name }) =>
  confirm({
    title: phrases.removeNamed(name),
    text: phrases.removeNodeAbout,
    verb: phrases.remove,
    act: () => post(`/v1/cluster/nodes/${id}/remove`),
  })

const width = 1000
const wires = [110, 180, 250]
const sag = 30
const birdSpace = 34

/** Three wires from edge to edge, which hang a little. */
class Sky {
  #birds = new Map() // shard → { element, node, slot }
  #flock = drawn("g")
  #posts = drawn("g")

  constructor() {
    const lines = wires.map((y) => drawn("path", { d: `M0 ${y}Q${width / 2} ${y + 2 * sag} ${width} ${y}` }))
    this.element = drawn(
      "svg",
      { class: "sky", viewBox: `0 0 ${width} 330`, "aria-hidden": "true" },
      this.#posts,
      drawn("g", { class: "lines" }, ...lines),
      this.#flock,
    )
  }

  draw(members, shards) {
    const column = width / members.length
    const places = wires.length * Math.max(Math.floor((column - birdSpace) / birdSpace), 1)
    // With very many shards one bird stands for several.
    const each = Math.ceil(shards.length / (places * members.length) * 1.5)
    this.#posts.replaceChildren(
      ...members.map((node, index) => {
        const x = (index + 0.5) * column
        return drawn("path", {
          class: `post ${conditionOf(node)}`,
          d: isDown(node) ? `M${x + 70} 200L${x} 330` : `M${x} 80V330`,
        })
      }),
    )
    for (const shard of shards) {
      if (shard.id % each) continue
      const node = members.findIndex(({ id }) => id === shard.leader)
      const bird = this.#birds.get(shard.id) ?? this.#hatch(shard.id)
      if (bird.node !== node || bird.slot >= places) Object.assign(bird, { node, slot: this.#freeSlot(node) })
      const { x, y } = node < 0 ? { x: (shard.id * 97) % width, y: 20 + (shard.id % 4) * 12 } : this.#seat(bird, column)
      bird.element.style.transform = `translate(${x}px, ${y}px)`
    }
  }

  #hatch(id) {
    const isTurned = (id * 7) % 5 < 2
    const body = drawn("g", isTurned ? { transform: "scale(-1 1)" } : {}, ...markPaths(-16, -25.5))
    const bird = { element: drawn("g", { class: "perched" }, body), node: null, slot: 0 }
    this.#birds.set(id, bird)
    this.#flock.append(bird.element)
    return bird
  }

  #freeSlot(node) {
    const taken = new Set([...this.#birds.values()].filter((bird) => bird.node === node).map((bird) => bird.slot))
    let slot = 0
    while (taken.has(slot)) slot += 1
    return slot
  }

  /** Slots go from the post outwards, wire by wire. */
  #seat({ node, slot }, column) {
    const step = Math.floor(slot / wires.length) + 1
    const side = step % 2 ? 1 : -1
    const x = (node + 0.5) * column + side * (Math.ceil(step / 2) - 0.25) * birdSpace
    const part = x / width
    return { x, y: wires[slot % wires.length] + 4 * sag * part * (1 - part) }
  }
}
