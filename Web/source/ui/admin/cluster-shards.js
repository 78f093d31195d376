// @ts-check
// The shards on the cluster page: one square for each, and what the stopped ones wait for.

import { phrases } from "../../all-phrases.js"
import { locale } from "../../phrases.js"
import { element } from "../widgets/element.js"
import { redraw } from "./redraw.js"

/** @import { ClusterNode, ClusterShard } from "../../../types/api.js" */

/**
 * What `judgeShards` returns for a shard.
 * @typedef {ClusterShard & { condition: string, copies: number, spare: number, missing: string[] }} JudgedShard
 */

const texts = phrases.clusterPage
const conditions = ["stopped", "reduced", "moving", "healthy"]
const listedMax = 12
const numbers = new Intl.NumberFormat(locale)

export function shardsPart() {
  // The key has the same facts as text.
  const map = element("div.shard-map", { "aria-hidden": "true" })
  const key = element("ul.shard-key")
  const made = element("section.shards", {}, element("header", {}, element("h2", {}, texts.shards), key), map)

  /** @param {JudgedShard[]} shards */
  function draw(shards) {
    if (map.children.length !== shards.length) map.replaceChildren(...shards.map(() => element("span.shard")))
    map.classList.toggle("dense", shards.length > 300)
    shards.forEach(({ id, condition }, index) => {
      const title = `${id ? texts.shard(id) : texts.directory}: ${texts.conditions[condition]}`
      map.children[index].setAttribute("data-condition", condition)
      map.children[index].setAttribute("title", title)
    })
    redraw(key, conditions.map((condition) => keyEntry(condition, shards)))
  }

  return { element: made, draw }
}

/**
 * @param {string} condition
 * @param {JudgedShard[]} shards
 */
function keyEntry(condition, shards) {
  const count = shards.filter((shard) => shard.condition === condition).length
  const square = element("span.shard", { "data-condition": condition })
  return count && element("li", {}, square, `${texts.conditions[condition]}: ${numbers.format(count)}`)
}

/**
 * @param {JudgedShard[]} stopped
 * @param {ClusterNode[]} members
 */
export function stoppedNotes(stopped, members) {
  if (!stopped.length) return []
  const awaited = members.filter(({ id }) => stopped.some(({ missing }) => missing.includes(id)))
  return [
    stopped.some(({ id }) => id === 0) && texts.directoryStopped,
    texts.stoppedShards(shortList(stopped.map(({ id }) => id))),
    awaited.length && texts.startNodes(shortList(awaited.map(({ name }) => name))),
  ].filter(Boolean).map((text) => element("p", {}, text))
}

/** @param {Array<string | number>} items */
export const shortList = (items) =>
  [...items.slice(0, listedMax), ...(items.length > listedMax ? ["…"] : [])].join(", ")
