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
actor PointWriter {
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
    private var isAfterGap = false
    private var nextCatchUp = ContinuousClock.now
    private var pointCount = 0
    private var isPointWanted = false
    private var renewal: BaseRenewal?

    private static let cutsMax = 8
    /// How long a point waits for bases that are renewed.
    private static let renewalBudget = Duration.seconds(2)

    /// - Parameter continuesChains: false if the logs may have other entries than the last point at the same indices.
    init(
        _ archive: ArchiveWriter, continuesChains: Bool, isClaimed: Bool, _ context: WriterContext, epoch: UInt64
    ) async {
        let last = continuesChains ? await archive.lastPoint : nil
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
    }

    // MARK: Between points

    /// Whether anything was written since the last point. Wakes no idle shard.
    func hasNewWrites() async throws -> Bool {
        guard let quietHeads else { return true }
        return try await self.context.source.heads().map(\.position) != quietHeads
    }

    /// Whether a point is needed even without new writes. Erased text leaves the archive only through new bases.
    var isMaintenanceDue: Bool {
        get async {
            if self.isPointWanted || self.renewal?.isDone == true { return true }
            if await !self.archive.repairs().isEmpty { return true }
            for copier in self.copiers {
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
        _ = try await Array(zip(self.copiers, heads)).mapConcurrently(width: 4) { copier, head in
            try await copier.copyEntries(through: head.position, backlogMin: ShardCopier.backlogMin)
        }
        self.nextCatchUp = .now + .seconds(1)
    }

    // MARK: A point

    /// - Returns: a moment before which every write is in the point.
    func writePoint() async throws -> ContinuousClock.Instant {
        (self.quietHeads, self.isPointWanted) = (nil, false)
        let repairs = await self.archive.repairs()
        for copier in self.copiers { await copier.plan(repairs) }
        self.nextCatchUp = .now + .seconds(1)
        try await self.renewBases()
        for _ in 0..<Self.cutsMax {
            try await self.completeBases()
            let began = ContinuousClock.now
            let cut = try await self.context.source.cut()
            let shards = try await Array(zip(self.copiers, cut.marks)).mapConcurrently(width: 4) { copier, mark in
                try await copier.point(at: mark)
            }.compactMap { $0 }
            guard shards.count == self.copiers.count else { continue }
            try await self.commit(shards, of: cut)
            try await self.archive.finish(repairs)
            return began
        }
        throw WriterError.cutsOvertaken
    }

    /// Renews one base at a time. One that outlasts the budget goes on in the background, and a later point takes it.
    private func renewBases() async throws {
        guard self.renewal?.isDone != false else { return }
        try await self.renewal.take()?.finish()
        let deadline = ContinuousClock.now + Self.renewalBudget
        // Starts at another shard each time, so that busy shards cannot use up the budget for good.
        let first = self.pointCount % self.copiers.count
        for copier in self.copiers[first...] + self.copiers[..<first] where ContinuousClock.now < deadline {
            guard await !copier.needsBase, await copier.isRenewalDue else { continue }
            let renewal = BaseRenewal(copier)
            self.renewal = renewal
            try await renewal.wait(until: deadline)
            guard renewal.isDone else { return }
            try await self.renewal.take()?.finish()
        }
    }

    /// Gives every shard a base that its log continues, with the files of that base.
    private func completeBases() async throws {
        for copier in self.copiers {
            if await copier.needsBase {
                self.isAfterGap = true
                if self.renewal?.copier === copier { await self.cancelRenewal() }
                try await copier.writeBase { try await self.catchUp() }
            }
            if await copier.isListingDue { try await copier.copyAllFiles { try await self.catchUp() } }
            try await self.catchUp()
        }
    }

    private func commit(_ shards: [ShardPoint], of cut: BackupCut) async throws {
        let limit = Int64(self.context.settings.lagMax / .milliseconds(1))
        for copier in self.copiers {
            if let first = await copier.scan.firstWrite, first.advanced(byMilliseconds: limit) < cut.time {
                self.isAfterGap = true
            }
        }
        // A folder that was remounted may hold an older archive of this cluster. Each point checks another shard too.
        self.pointCount += 1
        for shard in shards where [0, self.pointCount % shards.count].contains(Int(shard.shard.rawValue)) {
            _ = try await self.archive.cluster.base(of: shard.chain)
        }
        try await self.context.confirmLease(epoch: self.epoch)
        let point = try await self.archive.commit(shards, at: cut.time, isAfterGap: self.isAfterGap)
        self.isAfterGap = false
        for copier in self.copiers { await copier.pointWasWritten() }
        do {
            try await self.context.router.perform(RecordBackupPoint(point.time, epoch: self.epoch))
        } catch ServiceError.refused(.conflict) {
            throw WriterError.leaseLost
        }
        self.context.progress.wrote(point: point.time, absentChunks: shards.reduce(0) { $0 + $1.absentChunks.count })

        // If the record of this point counted as a new write, an idle cluster would never stop writing points.
        var heads = cut.marks.map(\.position)
        let recordIndex = try await self.context.confirmLease(epoch: self.epoch).changedAt
        if recordIndex == heads[0].index.next() {
            heads[0] = BackupPosition(index: recordIndex, incarnation: heads[0].incarnation)
        }
        self.quietHeads = heads
    }
}
