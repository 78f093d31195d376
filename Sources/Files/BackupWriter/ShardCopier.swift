import BackupArchive
import ChatModel
import ClusterModel
import Logging
import Persistence
import Raft
import Replication
import Routing
import Telemetry

/// Brings one shard's part of the archive up to date: its base, its entries and its files. One call at a time,
/// except that an upload of a base runs beside the others.
actor ShardCopier {
    nonisolated let shard: ShardID
    let context: WriterContext
    let archiver: ShardArchiver

    /// Whether the shard's log does not continue the chain, or there is no chain.
    private(set) var needsBase: Bool
    /// Of the entries since the last point.
    var scan = EntryScan()
    /// When to go through all files of the shard: after a new base, and again while chunks are absent.
    var listingDue: ContinuousClock.Instant?
    var absentChunks: Set<Digest> = []
    var chunksUnavailableSince: ContinuousClock.Instant?
    private var renewalPausedUntil = ContinuousClock.now
    private var renewalPause = Duration.seconds(5)
    private var nextBacklogCheck: ContinuousClock.Instant = .now

    /// Far below what a log keeps after a checkpoint.
    static let backlogMin: UInt64 = 512

    /// - Parameter resumed: the shard's part of the last point, if the archiver continues its chain.
    init(_ archiver: ShardArchiver, resumed: ShardPoint?, context: WriterContext) {
        self.shard = archiver.shard
        self.context = context
        self.archiver = archiver
        self.needsBase = resumed == nil
        self.listingDue = resumed?.absentChunks.isEmpty == false ? .now : nil
    }

    // MARK: Bases

    /// Whether the chain is too long or too old. Points can go on without a new base.
    var isRenewalDue: Bool {
        get async {
            guard self.renewalPausedUntil <= .now else { return false }
            return await self.archiver.needsNewBase(at: self.context.router.now, keep: self.context.settings.keep)
        }
    }

    func plan(_ repairs: Repairs) {
        if repairs.bases.contains(self.shard) { self.needsBase = true }
        if repairs.files.contains(self.shard) { self.listingDue = .now }
    }

    /// Gives the shard a base at once, because no point can do without it.
    ///
    /// - Parameter interlude: runs every second during the upload.
    func writeBase(interlude: @escaping @Sendable () async throws -> Void) async throws {
        let chain: Chain = try await self.uploadBase(interlude: interlude)
        // The log may have other entries at the indices that were scanned.
        self.scan.lastIndex = .zero
        await self.adopt(chain)
    }

    /// The listing of files that follows also covers the entries that the chain has already.
    func adopt(_ chain: Chain) async {
        await self.archiver.adopt(chain)
        (self.needsBase, self.scan.settled, self.listingDue) = (false, [:], .now)
        self.context.progress.bases.increment()
    }

    private func uploadBase(interlude: @escaping @Sendable () async throws -> Void) async throws -> Chain {
        do {
            let chain: Chain = try await self.copyBase(interlude: interlude)
            self.context.progress.setReadError(nil, of: self.shard)
            return chain
        } catch let error as BackupSourceError {
            // An election is no fault of the shard, and the next cut reports a lasting one.
            if case .unavailable = error { self.context.progress.setReadError("\(error)", of: self.shard) }
            throw error
        }
    }

    private func copyBase(interlude: @escaping @Sendable () async throws -> Void) async throws -> Chain {
        let source = self.context.source
        self.nextBacklogCheck = .now + .seconds(1)
        let base = try await source.openBase(of: self.shard)
        do {
            let chain: Chain = try await self.archiver.uploadBase(
                base.file, incarnation: base.incarnation, at: self.context.router.now,
                backlog: { try await self.backlog(after: $0, interlude: interlude) },
                read: { try await source.read(base, at: $0) })
            await source.close(base)
            return chain
        } catch {
            // In a task of its own, since this one may be cancelled.
            Task { await source.close(base) }
            throw error
        }
    }

    /// The next entries of a chain whose base is being uploaded, if so many wait that the log might release them.
    private func backlog(after chain: Chain, interlude: @Sendable () async throws -> Void) async throws -> [Entry] {
        guard self.nextBacklogCheck <= .now else { return [] }
        let source: BackupSource = self.context.source
        do {
            try await interlude()
            if let end = try await source.heads().first(where: { $0.shard == self.shard })?.position,
                end.index.rawValue > chain.lastIndex.rawValue + Self.backlogMin
            {
                let start = BackupPosition(index: chain.lastIndex, incarnation: chain.incarnation)
                return try await source.entries(of: self.shard, after: start, through: end)
            }
        } catch let error as BackupSourceError {
            // An election must not cost a long upload. The next point meets a fault that lasts, and reports it.
            self.context.logger.debug("Cannot copy entries during a base", metadata: ["error": "\(error)"])
        }
        self.nextBacklogCheck = .now + .seconds(1)
        return []
    }

    /// Uploads a base to `adopt`.
    ///
    /// - Returns: nil if the leader cannot make a copy, for example on a full disk. That does not stop the points.
    func renewBase() async throws -> Chain? {
        do {
            let chain: Chain = try await self.uploadBase {}
            self.renewalPause = .seconds(5)
            return chain
        } catch let error as BackupSourceError where error != .cancelled {
            self.renewalPausedUntil = .now + min(self.context.settings.keep / 32, self.renewalPause)
            self.renewalPause = min(self.renewalPause * 2, .seconds(300))
            self.context.progress.failures.increment()
            self.context.logger.warning(
                "Cannot renew a shard's base in the backup", metadata: ["shard": "\(self.shard)", "error": "\(error)"])
            return nil
        }
    }

    // MARK: Entries

    /// Copies the entries through `end`, or sets `needsBase`.
    ///
    /// - Parameter backlogMin: fewer entries than this are left for later.
    func copyEntries(through end: BackupPosition, backlogMin: UInt64 = 0) async throws {
        while !self.needsBase, let chain = await self.archiver.chain {
            guard chain.incarnation == end.incarnation, chain.lastIndex <= end.index else { return self.noteGap() }
            guard end.index.rawValue - chain.lastIndex.rawValue > backlogMin else { return }
            let start = BackupPosition(index: chain.lastIndex, incarnation: chain.incarnation)
            do {
                let entries = try await self.context.source.entries(of: self.shard, after: start, through: end)
                // Before the append, which may fail halfway and is then continued from there.
                try self.scan.add(entries)
                try await self.archiver.append(entries)
            } catch BackupSourceError.gap {
                return self.noteGap()
            }
        }
    }

    private func noteGap() {
        self.needsBase = true
        self.context.logger.notice(
            "The backup needs a new base: the log does not continue it", metadata: ["shard": "\(self.shard)"])
    }

    // MARK: Points

    /// Copies all that a point at `mark` needs.
    ///
    /// - Returns: nil if that is no longer possible. A later cut can succeed.
    func point(at mark: BackupCut.Mark) async throws -> ShardPoint? {
        try await self.copyEntries(through: mark.position)
        guard !self.needsBase, try await self.copySettledFiles(), let chain = await self.archiver.chain else {
            return nil
        }
        return ShardPoint(
            chain: chain, index: mark.position.index, stateHash: mark.stateHash, absentChunks: Array(self.absentChunks))
    }

    func pointWasWritten() { self.scan.firstWrite = nil }
}
