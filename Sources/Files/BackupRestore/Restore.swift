import BackupArchive
import ChatMachine
import ChatModel
import ClusterModel
import FileChunks
import Foundation
import Identity
import JSON
import Logging
import Membership
import Placement
import Projections
import Replication

/// What a restore has made, and what the operator has to review.
package struct RestoreReport: Sendable {
    /// The new cluster.
    package let cluster: ClusterID
    /// The audit entries after the point.
    package var undone: [AuditEntry] = []
    package var regainedAccess: [RegainedAccess] = []
    package var files = FileLosses()
    /// A legal hold or a change of one is or may be undone, so the cluster erases nothing for good until its settings are saved.
    package var keepsEverything = false
    /// Damage after the point, which may have left `undone` and `regainedAccess` incomplete.
    package var warnings: [String] = []
    /// Of all accounts, also those from after the point.
    package var usernames: [UserID: String] = [:]
    package var names = AccessNames()
}

/// Founds a cluster of one node from a restore point, in four steps over all shards.
///
/// 1. Rebuild the states. This finds any damage that stops the restore, and measures the files, before the long parts.
/// 2. Build the search index. After this, the space that the restore needs is known.
/// 3. Copy the files.
/// 4. Turn the states into those of a new cluster.
///
/// The first three depend only on the point, so a later run keeps their results. The last depends on the time and on the
/// archive's newest point, so each run does it again.
package struct Restore: Sendable {
    /// The new cluster.
    package let cluster: ClusterID
    /// Whether an earlier run has left work in the data directory.
    package let isResuming: Bool
    private let point: RestorePoint
    private let source: PointSource
    private let folder: RestoreFolder
    private let shards: ShardFolder
    private let logger: Logger

    private struct RestoredShard: Sendable {
        let start: RestoredLog.Start
        let undone: [AuditEntry]
        let regainedAccess: [RegainedAccess]
        let names: AccessNames
        let warning: String?
        let usernames: [UserID: String]
        /// At the point or after it.
        let guests: Set<UserID>
    }

    package init(
        _ point: RestorePoint, of cluster: ClusterArchive, into folder: RestoreFolder, progress: RestoreProgress,
        logger: Logger
    ) throws {
        self.point = point
        self.source = try PointSource(point, in: cluster, progress: progress)
        self.folder = folder
        self.shards = ShardFolder(directory: folder.path + "/shards")
        self.logger = logger
        if let earlier = folder.journal.clusters, earlier.source == cluster.id {
            (self.cluster, self.isResuming) = (earlier.new, true)
        } else {
            var random = SystemRandomNumberGenerator()
            (self.cluster, self.isResuming) = (.random(using: &random), false)
            try folder.reset()
        }
    }

    /// Fills the data directory, or leaves it marked as incomplete. Memory holds the state of a few shards, not their history.
    ///
    /// - Parameter bucket: gets the files; nil to put them into the data directory.
    package func run(
        filesInto bucket: (any ChunkTarget)?, space: RestoreSpace, now: @Sendable () -> Timestamp
    ) async throws -> RestoreReport {
        try space.checkBases()
        try self.folder.journal.save(RestoreJournal.Clusters(source: self.source.cluster.id, new: self.cluster))
        if bucket != nil { try self.folder.removeFiles() }
        try self.shards.create()
        let built = try await self.source.eachShard(self.point.shards, step: "messages") { point in
            try await self.build(point, space: space, countingFiles: bucket == nil)
        }
        _ = try await self.source.eachShard(self.point.shards, step: "search") { point in
            try await self.index(built[Int(point.shard.rawValue)], space: space)
        }
        let losses = try await self.copyFiles(of: built, into: bucket)
        let report = try await self.refound(built, losses, at: now())
        try self.folder.finish()
        return report
    }

    // MARK: States

    private func build(_ point: ShardPoint, space: RestoreSpace, countingFiles: Bool) async throws
        -> RestoreJournal.Shard
    {
        func fileBytes(_ replay: inout ShardReplay, _ projection: ShardProjection) async throws -> UInt64 {
            countingFiles ? try await ShardFiles(at: point, replay.machine, projection).diskBytes() : 0
        }
        if let built = self.folder.journal.shard(point.shard), built.point == point {
            do {
                let files = try await self.source.withState(of: built, in: self.shards) { replay, projection in
                    try projection.verify()
                    return try await fileBytes(&replay, projection)
                }
                try space.add(shardBytes: built.bytes, fileBytes: files)
                return built
            } catch let error where error is ProjectionError || error is RestoreFailure {
                // The last step has changed the file, or the disk has.
                self.logger.info("Building a shard again", metadata: ["shard": "\(point.shard)", "reason": "\(error)"])
            }
        }
        try self.folder.journal.forget(point.shard)
        let (built, files) = try await self.source.withState(of: point, in: self.shards) { replay, projection in
            let bytes = try Self.sync(projection, at: point.index)
            let built = RestoreJournal.Shard(point: point, incarnation: replay.machine.incarnation, bytes: bytes)
            return (built, try await fileBytes(&replay, projection))
        }
        try self.folder.journal.save(built)
        try space.add(shardBytes: built.bytes, fileBytes: files)
        return built
    }

    /// - Returns: the size of the file.
    @discardableResult private static func sync(_ projection: ShardProjection, at index: LogIndex) throws -> UInt64 {
        var status = stat()
        guard try projection.checkpoint() == index, stat(projection.path, &status) == 0 else {
            throw RestoreFailure.folder("cannot sync \(projection.path)")
        }
        return UInt64(status.st_size)
    }

    // MARK: Search

    private func index(_ built: RestoreJournal.Shard, space: RestoreSpace) async throws {
        let bytes = try await self.source.withState(of: built, in: self.shards) { replay, projection in
            try Self.index(projection)
            return try Self.sync(projection, at: replay.index)
        }
        try space.grow(shardBytes: built.bytes, to: bytes)
    }

    /// Search is complete from the first start.
    private static func index(_ projection: ShardProjection) throws {
        while try projection.index() { try Task.checkCancellation() }
    }

    // MARK: Files

    private func copyFiles(of built: [RestoreJournal.Shard], into bucket: (any ChunkTarget)?) async throws
        -> [FileLosses]
    {
        // `RestoreSpace` has left room for the rest, so the store needs no reserve of its own.
        let chunks = try FileChunks(
            directory: self.folder.path + "/files", chunkBytesMax: FileChunk.bytesMax, reservedBytes: 0,
            logger: self.logger)
        let target = bucket ?? DiskTarget(chunks: chunks)
        do {
            let losses = try await self.source.eachShard(self.point.shards, step: "files") { point in
                try await self.source.withState(of: built[Int(point.shard.rawValue)], in: self.shards) {
                    replay, projection in
                    try await ShardFiles(at: point, replay.machine, projection)
                        .read(from: self.source, into: target, isResuming: self.isResuming)
                }
            }
            await chunks.close()
            return losses
        } catch {
            await chunks.close()
            throw error
        }
    }

    // MARK: The new cluster

    private func refound(
        _ built: [RestoreJournal.Shard], _ losses: [FileLosses], at now: Timestamp
    ) async throws -> RestoreReport {
        var plan = Refounding(
            source: self.source.cluster.id, point: CalendarTime(self.point.time).text, now: now, secrets: .generate(),
            label: .random(in: .min ... .max)
        ) { bot, secrets in secrets.tokenHash(of: bot) }
        var report = RestoreReport(cluster: self.cluster)
        let newest = try await self.newestPoint(warnings: &report.warnings)
        plan.undoesHolds = try await self.mayUndoHolds(built[0], until: newest, isLast: report.warnings.isEmpty)
        report.keepsEverything = plan.undoesHolds
        let shards = try await self.source.eachShard(self.point.shards, step: "finishing") { [plan] point in
            let number = Int(point.shard.rawValue)
            return try await self.refound(
                built[number], by: plan, until: newest[point.shard] ?? point, dropping: losses[number].dropped)
        }
        var random = SystemRandomNumberGenerator()
        // As a founder it registers itself in the directory, whose registry is empty now.
        let identity = NodeIdentity(
            cluster: self.cluster, node: .random(using: &random), boot: BootCounter(1),
            shardCount: self.source.map.shardCount, isFounding: true)
        try RestoredLog.write(
            shards.map(\.start), of: self.source.map, node: identity.node, dataDirectory: self.folder.path,
            logger: self.logger)
        try IdentityFile(dataDirectory: self.folder.path).save(identity)
        report.undone = shards.flatMap(\.undone)
        let guests = shards.first?.guests ?? []
        report.regainedAccess = shards.flatMap(\.regainedAccess).filter { access in
            guard case .publicMember(_, let user) = access else { return true }
            return guests.contains(user)
        }
        for shard in shards { report.names.merge(shard.names) }
        report.files = FileLosses(joining: losses)
        report.warnings += shards.compactMap(\.warning)
        report.usernames = shards.first?.usernames ?? [:]
        return report
    }

    /// Every shard must know this before it serves, and only the directory can tell. Damage after the point may hide a hold.
    ///
    /// - Parameter isLast: whether the archive has no later point than `newest`.
    private func mayUndoHolds(
        _ directory: RestoreJournal.Shard, until newest: RestorePoint, isLast: Bool
    ) async throws -> Bool {
        let last = newest[directory.point.shard] ?? directory.point
        guard last != directory.point || !isLast else { return false }
        return try await self.source.withState(of: directory, in: self.shards) { replay, _ in
            let later = try await LaterState(
                after: replay, at: directory.point, until: last, in: self.source,
                scratch: ShardFolder(directory: self.folder.scratch))
            let isUncertain = (!isLast || later.failure != nil) && later.machine.registry.activeVersion >= .fifth
            return isUncertain || replay.machine.hasOtherHolds(than: later.machine)
        }
    }

    /// The last point that can be read.
    private func newestPoint(warnings: inout [String]) async throws -> RestorePoint {
        for time in try await self.source.cluster.pointTimes().reversed().prefix(100) where time > self.point.time {
            do {
                return try await self.source.cluster.point(at: time)
            } catch let error as ArchiveError {
                if case .unavailable = error { throw error }
                if warnings.isEmpty { warnings.append(error.description) }
            }
        }
        return self.point
    }

    private func refound(
        _ built: RestoreJournal.Shard, by plan: Refounding, until newest: ShardPoint, dropping lost: [FileID]
    ) async throws -> RestoredShard {
        let scratch = ShardFolder(directory: self.folder.scratch)
        return try await self.source.withState(of: built, in: self.shards) { replay, projection in
            let later = try await LaterState(
                after: replay, at: built.point, until: newest, in: self.source, scratch: scratch)
            let regained = replay.machine.accessRegained(from: later.machine)
            let names = AccessNames(of: regained, in: replay.machine)
            try replay.refound(plan, later: later.machine, dropping: lost)
            try Self.index(projection)
            // No free page keeps an erased text.
            try projection.tidy()
            try Self.sync(projection, at: replay.index)
            return RestoredShard(
                start: RestoredLog.Start(
                    shard: built.point.shard, index: replay.index, incarnation: replay.machine.incarnation),
                undone: later.audit, regainedAccess: regained, names: names, warning: later.failure,
                usernames: replay.machine.accountNames(through: later.machine),
                guests: replay.machine.guests.union(later.machine.guests))
        }
    }
}
