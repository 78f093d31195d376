import ClusterModel

/// A committed entry of a shard's log. After a forced quorum indices are reused, so the incarnation is part of it.
package struct BackupPosition: Hashable, Sendable {
    package let index: LogIndex
    /// In force at `index`: the value of `ShardMachine.incarnation` once that entry is applied.
    package let incarnation: GroupIncarnation

    package init(index: LogIndex, incarnation: GroupIncarnation) {
        self.index = index
        self.incarnation = incarnation
    }
}

extension BackupPosition: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.index)
        writer.write(self.incarnation)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(index: try reader.read(), incarnation: try reader.read())
    }
}

/// A position in every shard's log. Together they are a state that a power failure of all nodes could have left.
package struct BackupCut: Hashable, Sendable {
    package struct Mark: Hashable, Sendable {
        package let shard: ShardID
        package let position: BackupPosition
        /// `ShardMachine.stateHash` at the position.
        package let stateHash: UInt64
    }

    /// By the coordinator's clock. The cut has all that was acknowledged before, and nothing that began later.
    package let time: Timestamp
    /// One for each shard, in order. The directory is first. Only an excused shard can be missing.
    package let marks: [Mark]
}

/// Why a backup could not read the cluster. After `gap` the shard needs a new base; the other errors are temporary.
package enum BackupSourceError: Error, Hashable, CustomStringConvertible {
    /// No node could show that it leads these shards with a majority behind it.
    case noLeader([ShardID])
    /// In each attempt, a leader changed, did not apply its entries, or resumed its writes before all others had paused
    /// theirs. It names the shards that every attempt lacked.
    case interrupted([ShardID])
    /// The log no longer continues from the given position: it was truncated, or its quorum was forced.
    case gap(ShardID)
    case unavailable(ShardID, reason: String)
    case cancelled

    package var description: String {
        switch self {
        case .noLeader(let shards):
            let others = shards.count > 5 ? " and \(shards.count - 5) more" : ""
            let names = shards.prefix(5).map { "\($0)" }.joined(separator: ", ")
            return "no leader with a majority responded for shard \(names)\(others)"
        case .interrupted: return "the leaders did not all pause and apply their writes in time"
        case .gap(let shard): return "the log of shard \(shard) no longer has the entries that the archive lacks"
        case .unavailable(let shard, let reason): return "cannot read shard \(shard): \(reason)"
        case .cancelled: return "the node is stopping"
        }
    }
}
