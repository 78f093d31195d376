// What the cluster's status means for the messages of its users.

import { phrases } from "../../all-phrases.js"

/** The directory marks a node dead only after a delay. Gossip knows within seconds. */
export const conditionOf = ({ state, gossip }) => (state !== "dead" && gossip && gossip !== "alive" ? gossip : state)

export const isDown = (node) => ["suspect", "dead"].includes(conditionOf(node))

/**
 * Each shard with its `condition`: stopped, reduced (a copy is missing), moving or healthy. `copies` counts the voters that
 * are up, and `spare` how many of them may fail.
 */
export function judgeShards(members, shards) {
  const up = new Set(members.filter((node) => !isDown(node)).map(({ id }) => id))
  return shards.map((shard) => {
    const all = voters(shard).map(({ node_id }) => node_id)
    const copies = all.filter((id) => up.has(id)).length
    const spare = copies - Math.floor(all.length / 2) - 1
    const condition = conditionOfShard(shard, all, copies, spare)
    return { ...shard, condition, copies, spare, missing: all.filter((id) => !up.has(id)) }
  })
}

function conditionOfShard({ available, leader, ideal }, voterIds, copies, spare) {
  // A node of an older release does not report `available`.
  if (!(available ?? (leader && spare >= 0))) return "stopped"
  if (copies < Math.max(voterIds.length, ideal.length)) return "reduced"
  return ideal.every((id) => voterIds.includes(id)) ? "healthy" : "moving"
}

/** Sentences about what is wrong, the cause first. Empty if all is well. Takes the result of `judgeShards`. */
export function troubles(members, shards) {
  const down = members.filter(isDown).length
  const has = (wanted) => shards.some(({ condition }) => condition === wanted)
  const isDegraded = !has("stopped") && has("reduced")
  const damaged = shards.filter(isDamaged).length
  return [
    damaged && phrases.integrity.shardsDamaged(damaged),
    down && phrases.nodesDown(down),
    isDegraded && phrases.newCopies(Math.min(...shards.map(({ copies }) => copies))),
    isDegraded && shards.some(({ spare }) => spare === 0) && phrases.anotherFailureStops,
  ].filter(Boolean)
}

export const copiesOfEach = (shards) => Math.min(...shards.map((shard) => voters(shard).length))

const isDamaged = ({ replicas, scrub }) => scrub?.result === "conflict" || replicas.some(({ damage }) => damage)

const voters = ({ replicas }) => replicas.filter(({ role }) => role === "voter")
