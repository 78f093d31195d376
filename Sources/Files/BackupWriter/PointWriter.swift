import BackupArchive
import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import Persistence
import Placement
import Replication
import Routing

/// Writes restore points into an open archive, under one lease. One call at a time.
///
/// A shard that cannot be copied fails the attempt at first. If its fault lasts, the points go on without it.
actor PointWriter {
    private enum Copy: Sendable {
        case done(ShardPoint)
        /// A later cut can succeed.
        case overtaken
        case stopped
    }

    nonisolated let archive: ArchiveWriter
    nonisolated let isClaimed: Bool
    /// Whether the archive's last point was this cluster's own at the start, and had all parts of its chains.
    nonisolated let continuesLastPoint: Bool
    private let context: WriterContext
    private let epoch: UInt64
    /// In the order of the shards.
    private let copiers: [ShardCopier]
    /// The heads of a cluster in which nothing has happened since the last point. nil before the first point.
    private var quietHeads: [BackupPosition]?
    /// The shards that had a leader when the last point began.
    private var ledShards: [ShardID] = []
    /// It has the states that stopped shards keep. nil if it is another copy's.
    private var lastPoint: RestorePoint?
    private var faults: ShardFaults
    private var isAfterGap = false
    private var nextCatchUp = ContinuousClock.now
    private var pointCount = 0
    private var isPointWanted = false
    private var writtenAt: Timestamp?
    private var renewal: BaseRenewal?

    private static let cutsMax = 8
    /// How long a point waits for bases that are renewed.
    private static let renewalBudget = Duration.seconds(2)

    /// - Parameters:
    ///   - previous: the archive's last readable point, unless another copy of the cluster wrote it.
    ///   - continuesChains: false if the logs may have other entries than the last point at the same indices.
    init(
        _ archive: ArchiveWriter, after previous: RestorePoint?, continuesChains: Bool, isClaimed: Bool,
        _ context: WriterContext, epoch: UInt64
    ) async {
        let last: RestorePoint? = continuesChains ? await archive.lastPoint : nil
        let stopped: [ShardID] = previous?.stopped.map(\.shard) ?? []
        var copiers: [ShardCopier] = []
        var continuesLastPoint = true
        for shard in ([.directory] + context.router.channelShards).sorted() {
            let archiver = await archive.shard(shard)
            let chain = await archiver.chain
            let resumed = last?[shard].flatMap { $0.chain == chain && $0.index == $0.chain.lastIndex ? $0 : nil }
            if resumed == nil { continuesLastPoint = false }
            copiers.append(ShardCopier(archiver, resumed: resumed, context: context))
        }
        self.archive = archive
        self.isClaimed = isClaimed
        self.continuesLastPoint = continuesLastPoint
        self.context = context
        self.epoch = epoch
        self.copiers = copiers
        self.lastPoint = previous
        self.faults = ShardFaults(stopped: Set(stopped))
    }

    var stoppedShards: Set<ShardID> { self.faults.stopped }

    // MARK: Between points

    /// Whether anything was written since the last point. Wakes no idle shard.
    func hasNewWrites() async throws -> Bool {
        guard let quietHeads else { return true }
        let heads: [ShardHead] = try await self.context.source.heads()
        // The status must show that a shard has stopped or is back, however long the interval is.
        if heads.map(\.shard) != self.ledShards { self.isPointWanted = true }
        return heads.map(\.position) != quietHeads
    }

    /// Whether a point is needed even without new writes. Erased text leaves the archive only through new bases.
    var isMaintenanceDue: Bool {
        get async {
            if self.isPointWanted || self.renewal?.isDone == true { return true }
            // An idle cluster writes a point a day, so that an old last point always means a stopped backup.
            let idleMax = max(self.context.settings.interval, .seconds(86_400))
            if let writtenAt,
                .milliseconds(abs(self.context.router.now.milliseconds - writtenAt.milliseconds)) >= idleMax
            {
                return true
            }
            let repairs: Repairs = await self.archive.repairs()
            if !repairs.excluding(self.stoppedShards).isEmpty { return true }
            for copier in self.copiers where !self.stoppedShards.contains(copier.shard) {
                if self.renewal == nil, await copier.isRenewalDue { return true }
                if await copier.isListingDue { return true }
            }
            return false
        }
    }

    func wantPoint() { self.isPointWanted = true }

    func cancelRenewal() async { await self.renewal.take()?.cancel() }

    /// Copies long backlogs of entries before the logs release them. Otherwise, a busy cluster would need new bases
    /// after each long interval, and would never finish a slow first backup.
    func catchUp() async throws {
        guard self.nextCatchUp <= .now else { return }
        let heads = try await self.context.source.heads()
        _ = try await heads.mapConcurrently(width: 4) { try await self.copyBacklog(through: $0) }
        self.nextCatchUp = .now + .seconds(1)
    }

    private func copyBacklog(through head: ShardHead) async throws {
        do {
            try await self.copier(of: head.shard).copyEntries(
                through: head.position, backlogMin: ShardCopier.backlogMin)
        } catch BackupSourceError.unavailable(let shard, let reason) {
            // This runs during the copies of other shards, which must go on. The next point meets the fault too.
            self.context.logger.debug(
                "Cannot copy a shard's backlog", metadata: ["shard": "\(shard)", "error": "\(reason)"])
        }
    }

    private func copier(of shard: ShardID) -> ShardCopier { self.copiers[Int(shard.rawValue)] }

    // MARK: A point

    /// - Returns: a moment before which every write is in the point; nil if the point is partial.
    func writePoint() async throws -> ContinuousClock.Instant? {
        (self.quietHeads, self.isPointWanted) = (nil, false)
        let repairs = await self.archive.repairs()
        for copier in self.copiers { await copier.plan(repairs) }
        self.nextCatchUp = .now + .seconds(1)
        try await self.renewBases()
        for _ in 0..<Self.cutsMax {
            try await self.findLeaders()
            let ready: Set<ShardID> = try await self.completeBases()
            let began = ContinuousClock.now
            guard let cut = try await self.takeCut(), let shards = try await self.copy(ready, at: cut) else { continue }
            try await self.commit(shards, of: cut)
            try await self.archive.finish(repairs.excluding(self.stoppedShards))
            return self.stoppedShards.isEmpty ? began : nil
        }
        throw WriterError.cutsOvertaken
    }

    /// Throws the error again, unless only stopped shards are at fault.
    private func excuse(_ error: any Error, copying shard: ShardID? = nil) throws {
        try Task.checkCancellation()
        guard self.faults.note(error, copying: shard, at: .now) else { throw error }
    }

    /// Finds all shards without a leader at once, so that the point waits for them together.
    private func findLeaders() async throws {
        self.ledShards = try await self.context.source.heads().map(\.shard)
        let missing: Set<ShardID> = Set(self.copiers.map(\.shard)).subtracting(self.ledShards)
        if !missing.isEmpty { try self.excuse(BackupSourceError.noLeader(missing.sorted())) }
    }

    /// - Returns: nil if the next cut may go on without the shards that failed this one.
    private func takeCut() async throws -> BackupCut? {
        do {
            return try await self.context.source.cut(excusing: self.stoppedShards)
        } catch {
            try self.excuse(error)
            return nil
        }
    }

    /// - Returns: the parts of those shards that can be copied; nil if one of them needs a later cut.
    private func copy(_ shards: Set<ShardID>, at cut: BackupCut) async throws -> [ShardPoint]? {
        let marks: [BackupCut.Mark] = cut.marks.filter { shards.contains($0.shard) }
        let copies: [Copy] = try await marks.mapConcurrently(width: 4) { try await self.copy(through: $0) }
        var points: [ShardPoint] = []
        for result in copies {
            switch result {
            case .done(let point): points.append(point)
            case .overtaken: return nil
            case .stopped: break
            }
        }
        return points
    }

    private func copy(through mark: BackupCut.Mark) async throws -> Copy {
        do {
            guard let point = try await self.copier(of: mark.shard).point(at: mark) else { return .overtaken }
            return .done(point)
        } catch {
            try self.excuse(error, copying: mark.shard)
            return .stopped
        }
    }

    /// Renews one base at a time. One that outlasts the budget goes on in the background, and a later point takes it.
    private func renewBases() async throws {
        guard self.renewal?.isDone != false else { return }
        try await self.renewal.take()?.finish()
        let deadline = ContinuousClock.now + Self.renewalBudget
        // Starts at another shard each time, so that busy shards cannot use up the budget for good.
        let first = self.pointCount % self.copiers.count
        for copier in self.copiers[first...] + self.copiers[..<first] where ContinuousClock.now < deadline {
            guard !self.stoppedShards.contains(copier.shard), await !copier.needsBase, await copier.isRenewalDue else {
                continue
            }
            let renewal = BaseRenewal(copier)
            self.renewal = renewal
            try await renewal.wait(until: deadline)
            guard renewal.isDone else { return }
            try await self.renewal.take()?.finish()
        }
    }

    /// Gives every shard a base that its log continues, with the files of that base.
    ///
    /// - Returns: the shards that have both. The others are stopped.
    private func completeBases() async throws -> Set<ShardID> {
        var ready: Set<ShardID> = []
        for shard in self.ledShards {
            do {
                try await self.completeBase(of: self.copier(of: shard))
                ready.insert(shard)
            } catch {
                try self.excuse(error, copying: shard)
            }
            try await self.catchUp()
        }
        return ready
    }

    private func completeBase(of copier: ShardCopier) async throws {
        if await copier.needsBase {
            if self.renewal?.copier === copier { await self.cancelRenewal() }
            try await copier.writeBase { try await self.catchUp() }
            self.isAfterGap = true
        }
        if await copier.isListingDue { try await copier.copyAllFiles { try await self.catchUp() } }
    }

    private func commit(_ shards: [ShardPoint], of cut: BackupCut) async throws {
        let limit = Int64(self.context.settings.lagMax / .milliseconds(1))
        let stopped: Set<ShardID> = Set(self.copiers.map(\.shard)).subtracting(shards.map(\.shard))
        let copied: [ShardCopier] = self.copiers.filter { !stopped.contains($0.shard) }
        for copier in copied {
            if let first = await copier.scan.firstWrite, first.advanced(byMilliseconds: limit) < cut.time {
                self.isAfterGap = true
            }
        }
        // A folder that was remounted may hold an older archive of this cluster. Each point checks another shard too.
        self.pointCount += 1
        for shard in shards where [0, self.pointCount % self.copiers.count].contains(Int(shard.shard.rawValue)) {
            _ = try await self.archive.cluster.base(of: shard.chain)
        }
        try await self.context.confirmLease(epoch: self.epoch)
        let point = try await self.archive.commit(
            shards, without: stopped, after: self.lastPoint, at: cut.time, isAfterGap: self.isAfterGap)
        self.isAfterGap = false
        self.noteWritten(point, without: stopped)
        for copier in copied { await copier.pointWasWritten() }
        do {
            try await self.context.router.perform(RecordBackupPoint(point.time, epoch: self.epoch))
        } catch ServiceError.refused(.conflict) {
            throw WriterError.leaseLost
        }
        let absentChunks: Int = point.shards.reduce(0) { $0 + $1.absentChunks.count }
        self.context.progress.wrote(point: point.time, absentChunks: absentChunks, faults: self.faults)

        // If the record of this point counted as a new write, an idle cluster would never stop writing points.
        var heads = cut.marks.filter { !stopped.contains($0.shard) }.map(\.position)
        let recordIndex = try await self.context.confirmLease(epoch: self.epoch).changedAt
        if recordIndex == heads[0].index.next() {
            heads[0] = BackupPosition(index: recordIndex, incarnation: heads[0].incarnation)
        }
        self.quietHeads = heads
    }

    private func noteWritten(_ point: RestorePoint, without stopped: Set<ShardID>) {
        let before: [ShardID] = self.lastPoint?.stopped.map(\.shard) ?? []
        self.lastPoint = point
        self.writtenAt = self.context.router.now
        self.faults.wrotePoint(without: stopped)
        guard stopped != Set(before) else { return }
        guard let summary = self.faults.summary else {
            return self.context.logger.notice("Restore points are whole again")
        }
        self.context.logger.warning("The backup goes on with partial points", metadata: ["reason": "\(summary)"])
    }
}
