// What the cluster's status means for the messages of its users.

import { phrases } from "../../all-phrases.js"

/** The directory marks a node dead only after a delay. Gossip knows within seconds. */
export const conditionOf = ({ state, gossip }) => (state !== "dead" && gossip && gossip !== "alive" ? gossip : state)

export const isDown = (node) => ["suspect", "dead"].includes(conditionOf(node))

/** Sentences about what is wrong, the cause first. Empty if all is well. */
export function troubles(members, shards) {
  const down = members.filter(isDown).length
  const up = new Set(members.filter((node) => !isDown(node)).map(({ id }) => id))
  const groups = shards.map((shard) => {
    const all = voters(shard)
    const copies = all.filter(({ node_id }) => up.has(node_id)).length
    const spare = copies - Math.floor(all.length / 2) - 1
    return {
      copies,
      spare,
      isStuck: !shard.leader || spare < 0,
      isThin: copies < Math.max(all.length, shard.ideal.length),
    }
  })
  const stuck = groups.filter(({ isStuck }) => isStuck).length
  const isDegraded = !stuck && groups.some(({ isThin }) => isThin)
  const damaged = shards.filter(isDamaged).length
  return [
    damaged && phrases.integrity.shardsDamaged(damaged),
    down && phrases.nodesDown(down),
    stuck && phrases.leaderless(stuck),
    isDegraded && phrases.newCopies(Math.min(...groups.map(({ copies }) => copies))),
    isDegraded && groups.some(({ spare }) => spare === 0) && phrases.anotherFailureStops,
  ].filter(Boolean)
}

export const copiesOfEach = (shards) => Math.min(...shards.map((shard) => voters(shard).length))

const isDamaged = ({ replicas, scrub }) => scrub?.result === "conflict" || replicas.some(({ damage }) => damage)

const voters = ({ replicas }) => replicas.filter(({ role }) => role === "voter")
