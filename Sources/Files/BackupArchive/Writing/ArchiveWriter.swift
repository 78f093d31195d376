import ClusterModel
import Semaphores

/// What a writer finds in its archive, and does about it.
package enum ArchiveEvent: Hashable, Sendable {
    case damaged(ArchiveError)
    /// The object was written again, or the last point no longer needs it.
    case repaired(object: String)
}

/// Adds to one cluster's part of an archive: bases, entries and chunks through `shard(_:)`, then a point with `commit`.
///
/// A call that fails leaves the archive valid and can be repeated. After `otherWriter` or an error that `isDamage`, the
/// archive was changed from outside: open a new writer.
package actor ArchiveWriter {
    package nonisolated let cluster: ClusterArchive
    nonisolated let keep: Duration
    nonisolated let claim: ArchiveClaim?
    nonisolated let report: @Sendable (ArchiveEvent) -> Void
    /// The newest point in the archive; nil if there is none or it is damaged.
    package private(set) var lastPoint: RestorePoint?
    /// The points that were there at the start, and those that this writer has begun to write. Oldest first.
    var points: [PointName]
    var notes: WriterNotes
    /// When time was last added to the ages in `notes`.
    var agedAt = ContinuousClock.now
    /// Whether the archive has a last point that this writer does not know.
    var isOvertaken = false
    private(set) var shards: [ShardID: ShardArchiver] = [:]
    private var checkCount = 0
    private let saving = AsyncSemaphore(limit: 1)

    private static let damagedPointsMax: Int = 16

    /// Continues from the archive's last point. Throws `wrongKey` or `foreignKey` if the archive has another key.
    ///
    /// The caller must check that each shard's log still continues its chain, and write a new base if it does not, as
    /// after `force-quorum`.
    ///
    /// - Parameter claim: one that was taken. Without it, the writer stores only the objects of data version 4.
    package static func open(
        _ archive: Archive, cluster id: ClusterID, keep: Duration, claim: ArchiveClaim? = nil,
        report: @escaping @Sendable (ArchiveEvent) -> Void = { _ in }
    ) async throws -> ArchiveWriter {
        try await archive.checkKey(ofClustersBesides: id)
        let cluster = ClusterArchive(id, in: archive)
        let timeline = Timeline(try await cluster.pointNames(), now: cluster.now())
        let point = try await unlessDamaged {
            if let name = timeline.names.last { try await cluster.point(name) } else { nil }
        }
        var notes = WriterNotes()
        do {
            notes = try await cluster.value(at: cluster.names.notes)
        } catch let error as ArchiveError where error.isDamage {
            // They are written again soon. The scrub starts over, and the points count as younger than they are.
            if case .damaged = error { report(.damaged(error)) }
        }
        if notes.ages.marks.isEmpty { notes.ages = PointAges(estimatedFrom: timeline, keep: keep) }
        do {
            _ = try await cluster.bytes(at: cluster.names.marker)
        } catch let error as ArchiveError where error.isDamage {
            try await cluster.put(id, at: cluster.names.marker)
            if !timeline.names.isEmpty {
                report(.damaged(error))
                report(.repaired(object: cluster.names.marker))
                notes.repairedCount += 1
            }
        }
        // A chain that has lost an object is not continued, or no later point could be restored.
        let chains = try await (point?.shards ?? []).map(\.chain).concurrentMap { chain in
            try await unlessDamaged { () -> Chain? in
                try await cluster.requireObjects(of: chain)
                return chain
            }
        }
        let writer = ArchiveWriter(
            cluster, keep: keep, claim: claim, report: report, lastPoint: point, points: timeline.names, notes: notes,
            chains: chains.compactMap { $0 })
        for name in notes.damage.keys { await writer.distrustIfChunk(name) }
        return writer
    }

    private init(
        _ cluster: ClusterArchive, keep: Duration, claim: ArchiveClaim?,
        report: @escaping @Sendable (ArchiveEvent) -> Void, lastPoint: RestorePoint?, points: [PointName],
        notes: WriterNotes, chains: [Chain]
    ) {
        self.cluster = cluster
        self.keep = keep
        self.claim = claim
        self.report = report
        self.lastPoint = lastPoint
        self.points = points
        self.notes = notes
        for chain in chains { self.shards[chain.shard] = ShardArchiver(chain.shard, in: cluster, chain: chain) }
    }

    /// Different shards can be written at the same time.
    package func shard(_ shard: ShardID) -> ShardArchiver {
        if let archiver = self.shards[shard] { return archiver }
        let archiver = ShardArchiver(shard, in: self.cluster, chain: nil)
        self.shards[shard] = archiver
        return archiver
    }

    // MARK: Points

    /// The last point or, if that is damaged, one shortly before it. Stopped shards keep their states of it.
    package func lastReadablePoint() async throws -> RestorePoint? {
        if let point = self.lastPoint { return point }
        let cluster: ClusterArchive = self.cluster
        for name in self.points.suffix(Self.damagedPointsMax).reversed() {
            let point: RestorePoint? = try await unlessDamaged { try await cluster.point(name) }
            if let point { return point }
        }
        return nil
    }

    /// Writes a point, after everything that it needs has been written. One call at a time.
    ///
    /// - Parameters:
    ///   - stopped: the shards that `copied` lacks. They make the point partial, and keep their state of `previous`.
    ///   - previous: the last readable point, unless another copy of the cluster wrote it.
    ///   - isAfterGap: starts a new range, because states since the last point cannot be restored.
    package func commit(
        _ copied: [ShardPoint], without stopped: Set<ShardID> = [], after previous: RestorePoint? = nil,
        at time: Timestamp, isAfterGap: Bool
    ) async throws -> RestorePoint {
        let carried: [ShardPoint] = (previous?.shards ?? []).filter { stopped.contains($0.shard) }
        let shards: [ShardPoint] = (copied + carried).sorted { $0.shard < $1.shard }
        let gaps: [StoppedShard] = stopped.sorted().map {
            StoppedShard(shard: $0, stateTime: previous?.stateTime(of: $0))
        }
        guard RestorePoint.shardCount(of: shards, stopped: gaps) != nil else {
            throw ArchiveError.invalidInput("a point must have every shard once")
        }
        if let bad = shards.first(where: { !$0.chain.contains($0.index) }) {
            throw ArchiveError.invalidInput("index \(bad.index) of shard \(bad.shard) is not in the archive")
        }
        try ObjectNames.requireRoom(for: time)
        try await self.confirm(beforeChange: true)
        let name =
            self.points.last?.next(at: time, isAfterGap: isAfterGap || self.lastPoint == nil, isPartial: !gaps.isEmpty)
            ?? PointName(time: time, rangeStart: time, isPartial: !gaps.isEmpty)
        self.points.append(name)
        let point = RestorePoint(time: name.time, rangeStart: name.rangeStart, shards: shards, stopped: gaps)
        try await self.cluster.put(point, at: self.cluster.names.point(name))
        self.lastPoint = point
        return point
    }

    /// Checks that the archive is still there and still this writer's, and repairs its last point.
    ///
    /// Each call also reads the description of another base, so that a loss of many objects shows long before a scrub.
    package func check() async throws {
        try await self.confirm(beforeChange: false)
        guard let point = self.lastPoint else { return }
        do {
            _ = try await self.cluster.point(point.name)
        } catch ArchiveError.damaged(let object, let reason) {
            try await self.noteDamage(.damaged(object: object, reason: reason), of: object)
        }
        self.checkCount += 1
        do {
            _ = try await self.cluster.base(of: point.shards[self.checkCount % point.shards.count].chain)
        } catch let error as ArchiveError {
            guard let object = error.damagedObject else { throw error }
            try await self.noteDamage(error, of: object)
        }
    }

    func confirm(beforeChange: Bool) async throws {
        // An unmounted or emptied folder accepts writes, but has lost the bases.
        _ = try await self.cluster.bytes(at: self.cluster.names.marker)
        if let claim {
            if beforeChange { try await claim.renew() } else { try await claim.check() }
        } else if let name = try await self.cluster.latestDatedPoint(), !self.points.contains(name) {
            self.isOvertaken = true
        }
        if self.isOvertaken { throw ArchiveError.otherWriter(location: self.cluster.store.description) }
    }

    // MARK: Notes

    /// Records that this archive replaces one that was lost, or with nil that an operator has accepted that.
    package func setLostPoint(_ time: Timestamp?) async throws {
        guard self.notes.lostPoint != time else { return }
        self.notes.lostPoint = time
        try await self.saveNotes()
    }

    package func saveNotes() async throws {
        guard let claim else { return }
        await self.saving.acquire()
        defer { self.saving.release() }
        try await claim.check()
        self.advanceAges(to: .now)
        try await self.cluster.put(self.notes, at: self.cluster.names.notes)
    }

    func advanceAges(to now: ContinuousClock.Instant) {
        let elapsed = max(now - self.agedAt, .zero)
        self.notes.ages.advance(by: elapsed, last: self.lastPoint?.name)
        self.notes.retention.advance(by: elapsed)
        self.agedAt = max(now, self.agedAt)
    }
}
