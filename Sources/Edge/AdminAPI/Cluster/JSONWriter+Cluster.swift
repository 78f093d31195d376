import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import JSON
import RouteKit

extension JSONWriter {
    /// The body of `GET /v1/cluster`.
    package mutating func cluster(_ status: ClusterStatus) {
        self.beginObject()
        self.field("cluster_id", status.cluster?.description)
        self.field("epoch", status.epoch.rawValue)
        self.key("versions")
        self.beginObject()
        self.field("active", UInt64(status.versions.active.rawValue))
        self.key("supported")
        if let version = status.versions.supported { self.value(UInt64(version.rawValue)) } else { self.null() }
        self.endObject()
        self.field("survives", status.survives.rawValue)
        self.field("public_url", status.publicURL)
        let warnings = status.warnings
        self.field("healthy", !warnings.contains { $0.kind.severity == .fault })
        self.key("warnings")
        self.beginArray()
        for warning in warnings {
            self.beginObject()
            self.field("name", warning.kind.rawValue)
            self.field("severity", warning.kind.severity.rawValue)
            self.field("summary", warning.summary)
            self.field("remedy", warning.kind.remedy)
            self.field("runbook", warning.kind.runbook)
            self.field("code", warning.kind.code)
            self.field("message", warning.message)
            self.endObject()
        }
        self.endArray()
        self.key("nodes")
        self.beginArray()
        for node in status.nodes { self.node(node) }
        self.endArray()
        self.key("shards")
        self.beginArray()
        for shard in status.shards { self.shard(shard) }
        self.endArray()
        self.endObject()
    }

    private mutating func node(_ node: ClusterStatus.Node) {
        self.beginObject()
        self.field("id", node.record.id.description)
        self.field("name", node.record.name)
        self.field("address", node.record.address.description)
        self.field("client_address", node.record.clientAddress)
        self.field("zone", node.record.zone?.description)
        self.field("state", node.record.state.name)
        self.field("gossip", node.gossip)
        self.field("boot", node.record.boot.rawValue)
        self.key("versions")
        self.beginObject()
        self.field("lowest", UInt64(node.record.life.versions.lowest.rawValue))
        self.field("highest", UInt64(node.record.life.versions.highest.rawValue))
        self.endObject()
        self.key("usage")
        if let usage = node.usage { self.usage(usage) } else { self.null() }
        self.key("disk")
        if let usage = node.usage { self.disk(usage) } else { self.null() }
        self.key("clock_offset_ms")
        if let offset = node.clockOffset { self.value(offset) } else { self.null() }
        if let missing = node.health?.missingChunks.values.reduce(0, +), missing > 0 {
            self.field("missing_chunks", missing)
        }
        self.key("cluster_keys")
        self.beginArray()
        for fingerprint in node.keys?.clusterKeys ?? [] { self.value(fingerprint) }
        self.endArray()
        self.endObject()
    }

    private mutating func disk(_ usage: NodeUsage) {
        self.beginObject()
        self.field("state", usage.condition.rawValue)
        self.field("reserve", usage.disk?.reserve.rawValue)
        self.field("free_bytes", usage.diskFreeBytes)
        self.field("total_bytes", usage.diskBytes)
        self.endObject()
    }

    private mutating func usage(_ usage: NodeUsage) {
        self.beginObject()
        self.field("disk_bytes", usage.diskBytes)
        self.field("disk_free_bytes", usage.diskFreeBytes)
        self.field("load_percent", usage.loadPercent)
        self.field("cores", usage.cores)
        self.endObject()
    }

    private mutating func shard(_ shard: ClusterStatus.Shard) {
        self.beginObject()
        self.field("id", shard.id.rawValue)
        self.field("available", shard.isAvailable)
        self.field("leader", shard.isAvailable ? shard.leader?.description : nil)
        self.field("term", shard.term.rawValue)
        self.key("replicas")
        self.beginArray()
        for replica in shard.replicas {
            self.beginObject()
            self.field("node_id", replica.node.description)
            self.field("role", replica.isVoter ? "voter" : "learner")
            self.field("alive", replica.isAlive)
            self.key("lag")
            if let lag = replica.lag { self.value(lag) } else { self.null() }
            self.key("checksums")
            if let hasChecksums = replica.hasChecksums { self.value(hasChecksums) } else { self.null() }
            self.field("index_migrating", replica.isIndexMigrating)
            self.field("index_behind", replica.isIndexBehind)
            self.field("damage", replica.damage)
            self.field("damage_state", replica.damageState?.rawValue)
            self.endObject()
        }
        self.endArray()
        self.key("ideal")
        self.beginArray()
        for node in shard.ideal { self.value(node.description) }
        self.endArray()
        self.key("bytes")
        if let bytes = shard.bytes { self.value(bytes) } else { self.null() }
        self.key("scrub")
        if let last = shard.scrub.last { self.scrub(last) } else { self.null() }
        self.field("damage_state", shard.damageState?.rawValue)
        self.field("scrub_pending", shard.scrub.isPending)
        self.endObject()
    }

    private mutating func scrub(_ outcome: ScrubState.Outcome) {
        self.beginObject()
        self.field("at", outcome.at)
        self.field("result", outcome.result.name)
        self.endObject()
    }
}
