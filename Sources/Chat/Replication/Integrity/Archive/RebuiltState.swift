import ChatMachine
import ClusterModel
import Projections
import Raft

/// An archived base and its machine, on their way through the entries that follow. Every call blocks.
///
/// `@unchecked Sendable` holds because its owner makes one call at a time.
final class RebuiltState: @unchecked Sendable {
    let projection: ShardProjection
    private var machine: ShardMachine
    private let checks: [StateCheck]

    /// - Parameter empty: has applied nothing.
    init(_ projection: ShardProjection, empty: ShardMachine, checks: [StateCheck]) {
        self.projection = projection
        self.machine = empty
        self.checks = checks
    }

    func load(_ archived: ArchivedPosition) throws {
        try self.projection.verify()
        try self.projection.load(into: &self.machine)
        let index: LogIndex = self.projection.appliedIndex
        guard index == archived.baseIndex else {
            throw RebuildFailure.unusable("its base is at index \(index), not at \(archived.baseIndex)")
        }
        self.machine.incarnation = archived.incarnation
        try self.check(at: index)
    }

    /// Skips the entries that the file has already.
    func apply(_ entries: [Entry]) throws {
        let start: LogIndex = self.projection.appliedIndex
        var index: LogIndex = start
        var effects = ApplyEffects()
        var trial = TrialRun()
        for entry in entries where entry.index > start {
            guard entry.index == index.next() else { throw RebuildFailure.unusable("entry \(index.next()) is missing") }
            try self.machine.fetchPages(for: entry, from: self.projection, &trial)
            try self.machine.replay(entry, into: &effects)
            index = entry.index
            try self.check(at: index)
        }
        guard index > start else { return }
        try self.projection.write(QueuedRows(effects.changes), appliedIndex: index, stateHash: self.machine.stateHash)
    }

    /// A clone of the cluster has the same id and incarnation, so only the states tell its archive apart.
    private func check(at index: LogIndex) throws(RebuildFailure) {
        let hash: UInt64 = self.machine.stateHash
        guard !self.checks.contains(where: { $0.index == index && $0.stateHash != hash }) else {
            throw .unusable("it differs from this replica at index \(index)")
        }
    }
}
