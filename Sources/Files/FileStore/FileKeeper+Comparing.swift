import ChatModel
import ChatService
import ClusterModel
import FileChunks
import Logging
import Persistence
import Synchronization

/// The chunks that the files of one shard name, by the first eight bytes of their hashes: 16 bytes of memory each. One that
/// is taken for another stays on the disk for nothing, which does no harm.
struct NamedChunks {
    private(set) var names: Set<UInt64> = []

    mutating func insert(_ chunk: FileChunk) { self.names.insert(chunk.digest.first) }
    func contains(_ digest: Digest) -> Bool { self.names.contains(digest.first) }
}

/// When a shard was compared last, and what was true then.
struct Comparison {
    let at: ContinuousClock.Instant
    let keepers: [NodeID]
    /// Everything was looked at and nothing had to be fetched, as in a look before with the same keepers.
    var isSettled: Bool
    /// When only the recent files were compared since.
    var recentAt: ContinuousClock.Instant?
}

extension FileKeeper {
    /// Compares the shards whose turn it is: new ones first, since their other keepers may be about to go.
    func compareAll() async throws(CancellationError) {
        let shards = await self.catalogue.shardsKept()
        var due: [(shard: ShardID, keepers: [NodeID], last: Comparison?)] = []
        let known = self.state.withLock { $0.comparisons }
        let steady: Duration = self.steadyInterval
        for (shard, keepers) in shards.sorted(by: { $0.key < $1.key }) {
            if self.isDue(shard, known[shard], keepers, steady: steady) {
                due.append((shard, keepers, known[shard]))
            } else if let last = known[shard], self.store.target == nil,
                .now - (last.recentAt ?? last.at) >= self.settings.compareInterval
            {
                try await self.compareRecent(shard, keepers)
            }
        }
        self.state.withLock { state in
            state.comparisons = state.comparisons.filter { shards[$0.key] != nil }
            state.missing = state.missing.filter { shards[$0.key] != nil }
            state.namedCounts = state.namedCounts.filter { shards[$0.key] != nil }
        }
        for (shard, keepers, last) in due.sorted(by: { Self.comesBefore($0.last?.at, $1.last?.at) }) {
            guard !Task.isCancelled else { throw CancellationError() }
            // After a start this node's replica lacks what was uploaded meanwhile, so the leader is asked. Uploads that were
            // under way then name their chunks later, which a second look finds.
            let isFirst = last.map { Set($0.keepers) != Set(keepers) } ?? true
            let hadAll = try await self.compare(shard, keepers, isFirst ? .linearizable : .local)
            self.state.withLock {
                $0.comparisons[shard] = Comparison(at: .now, keepers: keepers, isSettled: hadAll && !isFirst)
            }
        }
    }

    private static func comesBefore(_ left: ContinuousClock.Instant?, _ right: ContinuousClock.Instant?) -> Bool {
        guard let right else { return false }
        return left.map { $0 < right } ?? true
    }

    /// Between two full comparisons of a shard in which nothing is missing.
    private var steadyInterval: Duration {
        let least: Duration = self.store.target == nil ? self.settings.compareInterval : self.settings.sweepInterval
        let count: Int = self.state.withLock { $0.namedCounts.values.reduce(0, +) }
        let paced: Duration = .seconds(count / self.settings.comparedChunksPerSecond)
        guard paced > least, !self.settings.isShortOfSpace() else { return least }
        return min(paced, self.settings.compareIntervalMax)
    }

    private func isDue(_ shard: ShardID, _ last: Comparison?, _ keepers: [NodeID], steady: Duration) -> Bool {
        guard let last, Set(last.keepers) == Set(keepers) else { return true }
        // A chunk that is lost for good keeps its shard unsettled, so retries are paced too.
        let count: Int = self.state.withLock { $0.namedCounts[shard] } ?? 0
        let retry: Duration = max(
            self.settings.retryInterval, .seconds(count / (10 * self.settings.comparedChunksPerSecond)))
        return .now - last.at >= (last.isSettled ? steady : retry)
    }

    /// Fetches the chunks of recent uploads that this node missed. If it missed any, a full comparison follows soon.
    private func compareRecent(_ shard: ShardID, _ keepers: [NodeID]) async throws(CancellationError) {
        let since: Timestamp = self.now().advanced(byMilliseconds: -self.settings.recentMilliseconds)
        // An id begins with the time of its upload.
        let first = FileID(high: UInt64(max(since.milliseconds, 0)) << 16, low: 0)
        let found = try await self.fetchLacking(in: shard, after: first, from: keepers, .local)
        self.state.withLock { state in
            state.comparisons[shard]?.recentAt = .now
            if found?.hadAll == false { state.comparisons[shard]?.isSettled = false }
        }
    }

    /// Fetches what this node lacks of the chunks that the shard's files name.
    ///
    /// - Returns: nil when not everything could be seen.
    private func fetchLacking(
        in shard: ShardID, after first: FileID?, from keepers: [NodeID], _ consistency: Consistency
    ) async throws(CancellationError) -> (named: NamedChunks, missing: Int, hadAll: Bool)? {
        var missing = 0
        var hadAll = true
        defer { self.state.withLock { $0.fetching[shard] = nil } }
        let named = try await self.named(in: shard, after: first, consistency) { chunks throws(CancellationError) in
            guard let has = await self.has(chunks, of: shard) else { return false }
            let lacking = missing + has.count { !$0 }
            if lacking > 0 { self.state.withLock { $0.fetching[shard] = lacking } }
            for (chunk, isHere) in zip(chunks, has) where !isHere {
                hadAll = false
                if try await !self.repair(chunk, of: shard, from: keepers) { missing += 1 }
            }
            return true
        }
        return named.map { ($0, missing, hadAll) }
    }

    /// Fetches what this node lacks of a shard, and removes what no file names.
    ///
    /// - Returns: whether it lacked nothing.
    private func compare(
        _ shard: ShardID, _ keepers: [NodeID], _ consistency: Consistency
    ) async throws(CancellationError) -> Bool {
        if let bucket = self.store.target { return try await self.sweep(shard, keepers, bucket) }
        let found = try await self.fetchLacking(in: shard, after: nil, from: keepers, consistency)
        guard let (named, missing, hadAll) = found else { return false }
        self.note(missing: missing, in: shard)
        do throws(ChunkError) {
            try await self.removeUnnamed(in: shard, named)
        } catch {
            self.logger.warning(
                "Cannot remove the chunks of deleted files", metadata: ["shard": "\(shard)", "error": "\(error)"])
            return false
        }
        return hadAll
    }

    func note(missing: Int, in shard: ShardID) {
        let last = self.state.withLock { $0.missing.updateValue(missing, forKey: shard) } ?? 0
        guard missing > 0, missing != last else { return }
        self.logger.warning(
            "File chunks are missing and no reachable node has a copy",
            metadata: ["shard": "\(shard)", "files.missing": "\(missing)"])
    }

    /// Pages through what a shard's files name, and shows it to `look` in portions.
    ///
    /// - Returns: nil when not everything could be seen.
    func named(
        in shard: ShardID, after first: FileID? = nil, _ consistency: Consistency,
        _ look: ([FileChunk]) async throws(CancellationError) -> Bool = { _ in true }
    ) async throws(CancellationError) -> NamedChunks? {
        var named = NamedChunks()
        var last: FileID? = first
        while true {
            let page: [KeptFile]
            do throws(ServiceError) {
                page = try await self.catalogue.files(of: shard, after: last, consistency: consistency)
            } catch {
                return nil  // No replica serves: the next look asks again.
            }
            guard !page.isEmpty else {
                if first == nil { self.state.withLock { [named] in $0.namedCounts[shard] = named.names.count } }
                return named
            }
            let chunks = page.flatMap(\.chunks)
            for chunk in chunks { named.insert(chunk) }
            for start in stride(from: 0, to: chunks.count, by: ChunkList.countMax) {
                guard try await look(Array(chunks[start...].prefix(ChunkList.countMax))) else { return nil }
            }
            if Task.isCancelled { throw CancellationError() }
            last = page.last?.id
        }
    }

    func has(_ chunks: [FileChunk], of shard: ShardID) async -> [Bool]? {
        do throws(ChunkError) {
            return try await self.chunks.has(chunks.map { ($0.digest, Int($0.size)) }, of: shard)
        } catch {
            self.logger.warning(
                "Cannot check file chunks on disk", metadata: ["shard": "\(shard)", "error": "\(error)"])
            return nil
        }
    }

    /// Removes what is old enough and named by no file. This node's replica may be behind, as after a long stop, so the
    /// leader is asked before anything goes.
    private func removeUnnamed(in shard: ShardID, _ named: NamedChunks) async throws(ChunkError) {
        let limit = self.now().advanced(byMilliseconds: -self.settings.unnamedMilliseconds)
        var proven: NamedChunks?
        for part in try await self.chunks.parts(of: shard) {
            var unnamed = try await self.chunks.chunks(of: shard, part: part)
                .filter { $0.writtenAt < limit && !named.contains($0.digest) }.map(\.digest)
            guard !unnamed.isEmpty else { continue }
            if proven == nil {
                // Cancelled or without a leader: another time.
                guard let now = try? await self.named(in: shard, .linearizable) else { return }
                proven = now
            }
            unnamed.removeAll { proven?.contains($0) ?? true }
            try await self.chunks.remove(unnamed, of: shard, writtenBefore: limit)
            self.state.withLock { [count = unnamed.count] in $0.statistics.removed += count }
        }
    }
}
