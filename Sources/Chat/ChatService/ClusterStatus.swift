import ChatMachine
import ChatModel
import ClusterModel

/// The cluster as one node sees it.
package struct ClusterStatus: Sendable, Hashable {
    package struct Node: Sendable, Hashable {
        package let record: NodeRecord
        /// What gossip says: alive, suspect, dead; empty when it says nothing.
        package let gossip: String
        /// nil when the node does not answer.
        package let usage: NodeUsage?
        /// Milliseconds ahead of the cluster's time; nil when the node does not answer.
        package let clockOffset: Int64?
        /// nil when the node does not answer, or runs an older release.
        package let keys: NodeKeys?
        /// nil as `keys` is.
        package let storage: NodeStorage?
        /// The shards whose file on this node is slow.
        package let slowShards: [ShardID]
        /// nil as `keys` is, and for other nodes while one runs an older release.
        package let health: NodeHealth?
        package init(
            record: NodeRecord, gossip: String, usage: NodeUsage? = nil, clockOffset: Int64? = nil,
            keys: NodeKeys? = nil, storage: NodeStorage? = nil, slowShards: [ShardID] = [], health: NodeHealth? = nil
        ) {
            self.health = health
            self.slowShards = slowShards
            self.storage = storage
            self.keys = keys
            self.clockOffset = clockOffset
            self.usage = usage
            self.record = record
            self.gossip = gossip
        }
    }
    package struct ReplicaStatus: Sendable, Hashable {
        package let node: NodeID
        package let isVoter: Bool
        /// Its node responds and has the replica open.
        package let isAlive: Bool
        /// It could not take over from the leader, for example because its disk is full.
        package let isImpaired: Bool
        /// Entries behind the leader's log end; nil when this node does not know.
        package let lag: UInt64?
        /// nil when its node does not answer.
        package let hasChecksums: Bool?
        /// Its search index is being rebuilt after an upgrade.
        package let isIndexMigrating: Bool
        /// It refuses searches until its index has caught up, as after a restore.
        package let isIndexBehind: Bool
        /// What is wrong with its file or its log.
        package let damage: String?
        package let damageState: DamageState?
        package init(
            node: NodeID, isVoter: Bool, isAlive: Bool = true, isImpaired: Bool = false, lag: UInt64?,
            hasChecksums: Bool? = nil, isIndexMigrating: Bool = false, isIndexBehind: Bool = false,
            damage: String? = nil, damageState: DamageState? = nil
        ) {
            self.isAlive = isAlive
            self.isImpaired = isImpaired
            self.hasChecksums = hasChecksums
            self.isIndexMigrating = isIndexMigrating
            self.isIndexBehind = isIndexBehind
            self.damage = damage
            self.damageState = damageState ?? damage.map(DamageState.init(olderReport:))
            self.node = node
            self.isVoter = isVoter
            self.lag = lag
        }
    }
    package struct Shard: Sendable, Hashable {
        package let id: ShardID
        package let leader: NodeID?
        package let term: Term
        package let replicas: [ReplicaStatus]
        /// The nodes that should vote, the preferred leader first.
        package let ideal: [NodeID]
        package let scrub: ScrubState
        /// The size of its largest file; nil when no replica says.
        package let bytes: UInt64?
        package init(
            id: ShardID, leader: NodeID?, term: Term, replicas: [ReplicaStatus], ideal: [NodeID] = [],
            scrub: ScrubState = ScrubState(), bytes: UInt64? = nil
        ) {
            self.bytes = bytes
            self.scrub = scrub
            self.ideal = ideal
            self.id = id
            self.leader = leader
            self.term = term
            self.replicas = replicas
        }
    }

    package struct Versions: Sendable, Hashable {
        package let active: FeatureVersion
        package let supported: FeatureVersion?
        package init(active: FeatureVersion, supported: FeatureVersion?) {
            self.active = active
            self.supported = supported
        }
    }

    package let cluster: ClusterID?
    package let epoch: RingEpoch
    /// What leaders may propose, and the highest that every member supports; nil while one has not said.
    package let versions: Versions
    package let nodes: [Node]
    package let shards: [Shard]
    /// The warnings that belong to no node or shard, such as the backup's.
    package var workspaceWarnings: [Warning] = []
    package var publicURL: String?
    package init(
        cluster: ClusterID?, epoch: RingEpoch, versions: Versions = Versions(active: .first, supported: nil),
        nodes: [Node], shards: [Shard]
    ) {
        self.versions = versions
        self.cluster = cluster
        self.epoch = epoch
        self.nodes = nodes
        self.shards = shards
    }
}
