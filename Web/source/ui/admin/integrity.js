// @ts-check
// The part of the cluster page about damage, scrubs and search indexes.

import { post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"
import { form } from "../widgets/form.js"
import { exactTime } from "../widgets/times.js"
import { redraw } from "./redraw.js"

/** @import { ClusterNode, ClusterShard, ClusterStatus } from "../../../types/api.js" */

const texts = phrases.integrity

export function integrityPart() {
  const state = element("div", { role: "status" })
  const button = form([], [element("button.secondary", {}, texts.checkNow)], () => post("/v1/cluster/scrub"))
  const made = element("section.integrity", { hidden: true }, element("h2", {}, texts.title), state, button)

  /** @param {ClusterStatus} status */
  function draw({ versions, nodes, shards }) {
    // A node of an older release does not report scrubs.
    made.hidden = !shards.some((shard) => "scrub" in shard)
    button.hidden = versions.active < 5
    const behind = shards.filter(({ replicas }) => replicas.some(({ index_behind }) => index_behind)).length
    const lines = [
      element("p", {}, button.hidden ? texts.needsUpgrade : progress(shards)),
      ...(behind ? [element("p", {}, texts.indexBehind(behind))] : []),
      ...shards.flatMap((shard) => faults(shard, nodes)).map((text) => element("p.caution", { dir: "auto" }, text)),
    ]
    redraw(state, lines)
  }

  return { element: made, draw }
}

/** @param {ClusterShard[]} shards */
function progress(shards) {
  const pending = shards.filter((shard) => shard.scrub_pending).length
  if (pending) return texts.running(pending)
  if (shards.some((shard) => !shard.scrub)) return texts.notYet
  return texts.checkedSince(exactTime(shards.map((shard) => shard.scrub?.at).sort()[0]))
}

/**
 * @param {ClusterShard} shard
 * @param {ClusterNode[]} nodes
 */
function faults({ id, replicas, scrub }, nodes) {
  const damaged = replicas.filter(({ damage }) => damage).map(({ node_id, damage }) => {
    const name = nodes.find((node) => node.id === node_id)?.name ?? node_id
    return `${texts.damaged(id, name)} (${damage})`
  })
  return damaged.length || scrub?.result !== "conflict" ? damaged : [texts.conflict(id)]
}
