// @ts-check
// A small cluster as a picture: a post for each node, and a bird on the wires for each shard that the node leads. When a node
// is drained or dies, its birds fly to others.

import { drawn, markPaths } from "../widgets/icons.js"
import { conditionOf, isDown } from "./cluster-health.js"

/** @import { ClusterNode, ClusterShard } from "../../../types/api.js" */

const width = 1000
const wires = [110, 180, 250]
const sag = 30
const birdSpace = 34

/** Three wires from edge to edge, which hang a little. */
export class Sky {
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

  /**
   * @param {ClusterNode[]} members
   * @param {ClusterShard[]} shards
   */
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

  /** @param {number} id */
  #hatch(id) {
    const isTurned = (id * 7) % 5 < 2
    const body = drawn("g", isTurned ? { transform: "scale(-1 1)" } : {}, ...markPaths(-16, -25.5))
    const bird = { element: drawn("g", { class: "perched" }, body), node: null, slot: 0 }
    this.#birds.set(id, bird)
    this.#flock.append(bird.element)
    return bird
  }

  /** @param {number} node */
  #freeSlot(node) {
    const taken = new Set([...this.#birds.values()].filter((bird) => bird.node === node).map((bird) => bird.slot))
    let slot = 0
    while (taken.has(slot)) slot += 1
    return slot
  }

  /**
   * Slots go from the post outwards, wire by wire.
   * @param {{ node: number, slot: number }} bird
   * @param {number} column
   */
  #seat({ node, slot }, column) {
    const step = Math.floor(slot / wires.length) + 1
    const side = step % 2 ? 1 : -1
    const x = (node + 0.5) * column + side * (Math.ceil(step / 2) - 0.25) * birdSpace
    const part = x / width
    return { x, y: wires[slot % wires.length] + 4 * sag * part * (1 - part) }
  }
}
