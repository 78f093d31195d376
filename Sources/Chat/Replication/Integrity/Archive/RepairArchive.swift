import ClusterModel
import Raft

/// The node's backup archive, as a repair reads it. Any error but a `RebuildFailure` counts as one that may pass.
package protocol RepairArchive: Sendable {
    /// The shard's last state in this cluster's backup, followed by a few with older bases.
    func states(of shard: ShardID) async throws -> [any ArchivedState]
}

/// One shard in one restore point.
package protocol ArchivedState: Sendable {
    var position: ArchivedPosition { get }
    /// Writes the base to a new file. After a failure the caller removes it.
    func readBase(to path: String, progress: @escaping @Sendable () -> Void) async throws
    /// Passes on the entries after the base, in order and about a megabyte at a time.
    func readEntries(through last: LogIndex, _ consume: @Sendable ([Entry]) async throws -> Void) async throws
}

package struct ArchivedPosition: Hashable, Sendable {
    var incarnation: GroupIncarnation
    var baseIndex: LogIndex
    var baseBytes: UInt64
    /// The state at the restore point.
    var point: StateCheck
    /// Of the last archived entry, which is not before the point. The term is zero if no entry follows the base.
    var lastIndex: LogIndex
    var lastTerm: Term

    package init(
        incarnation: GroupIncarnation, baseIndex: LogIndex, baseBytes: UInt64, point: StateCheck, lastIndex: LogIndex,
        lastTerm: Term
    ) {
        self.incarnation = incarnation
        self.baseIndex = baseIndex
        self.baseBytes = baseBytes
        self.point = point
        self.lastIndex = lastIndex
        self.lastTerm = lastTerm
    }
}

/// The hash that a shard's state must have at an index.
package struct StateCheck: Hashable, Sendable {
    let index: LogIndex
    let stateHash: UInt64

    package init(index: LogIndex, stateHash: UInt64) {
        self.index = index
        self.stateHash = stateHash
    }
}

/// Why a shard's file was not rebuilt from the archive. The reasons are for operators.
package enum RebuildFailure: Error, Hashable, Sendable {
    /// A later attempt may succeed.
    case postponed(String)
    /// What the archive has does not lead to this replica's state.
    case unusable(String)

    var reason: String {
        switch self {
        case .postponed(let reason), .unusable(let reason): reason
        }
    }

    var isUnusable: Bool { if case .unusable = self { true } else { false } }
}
