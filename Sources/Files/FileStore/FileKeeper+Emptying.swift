import ChatModel
import ChatService
import ClusterModel
import FileChunks
import Logging
import ObjectProtocol
import Persistence
import Synchronization

/// What a bucket that the cluster leaves still has of a shard.
struct Remainder {
    var chunks: Int
    /// When it is looked at again.
    var next: ContinuousClock.Instant
}

extension FileKeeper {
    /// Empties the bucket that the cluster leaves. The comparison with the log fetches the chunks from there; they are removed
    /// when all keepers of a shard have them on their disks. The first keeper does it for the others.
    func emptyAll() async throws(CancellationError) {
        guard let bucket = self.store.bucket, bucket.isLeft else { return }
        if bucket.failure != nil { await bucket.check() }
        var remainders: [ShardID: Remainder] = [:]
        var isKnown = true
        for shard in await self.catalogue.shardsKept().keys.sorted() {
            let keepers = await self.catalogue.keepers(of: shard)
            guard keepers.min() == self.store.node else { continue }
            var remainder = self.state.withLock { $0.remainders[shard] }
            if remainder.map({ $0.next <= .now }) ?? true {
                do {
                    remainder = try await self.empty(shard, keepers, bucket, remainder?.chunks ?? 0)
                } catch is CancellationError {
                    throw CancellationError()
                } catch {
                    remainder = nil  // The bucket or the disk has logged why.
                }
            }
            remainders[shard] = remainder
            if remainder == nil { isKnown = false }
        }
        let hasNews = self.state.withLock { [remainders, isKnown] state in
            defer { (state.remainders, state.areRemaindersKnown) = (remainders, isKnown) }
            let wasDone = state.areRemaindersKnown && state.remainders.values.allSatisfy { $0.chunks == 0 }
            return !wasDone && state.statistics.moved > 0
        }
        if isKnown, hasNews, remainders.values.allSatisfy({ $0.chunks == 0 }) {
            self.logger.notice("Finished moving this node's share of the files from the S3 bucket to the disks")
        }
    }

    /// - Parameter known: as counted before, since a listing of everything takes long; 0 where it was not.
    /// - Returns: nil while some keeper does not say that it writes to its disk.
    private func empty(
        _ shard: ShardID, _ keepers: [NodeID], _ bucket: ChunkBucket, _ known: Int
    ) async throws -> Remainder? {
        for keeper in keepers where keeper != self.store.node {
            guard await self.store.places.ask(keeper) == .disk else { return nil }
        }
        var left = known
        if left == 0 { left = try await self.count(shard, in: bucket) }
        if left > 0 { left = try await self.remove(shard, keepers, bucket, left) }
        if left == 0 {
            // An empty listing may come from the wrong store, and the operator deletes the bucket when the count is 0.
            guard let lacking = try await self.countLacking(in: shard, keepers) else { return nil }
            left = lacking
        }
        let pause = left == 0 ? self.settings.compareInterval : self.settings.emptyInterval
        return Remainder(chunks: left, next: .now + pause)
    }

    /// How many chunks of the shard's files are not yet on the disk of every keeper; nil if that is unknown.
    private func countLacking(in shard: ShardID, _ keepers: [NodeID]) async throws(CancellationError) -> Int? {
        var lacking = 0
        let named = try await self.named(in: shard, .linearizable) { chunks throws(CancellationError) in
            guard let areHere = await self.has(chunks, of: shard) else { return false }
            lacking += zip(areHere, await self.areKept(chunks, of: shard, by: keepers)).count { !($0 && $1) }
            return true
        }
        return named == nil ? nil : lacking
    }

    private func count(_ shard: ShardID, in bucket: ChunkBucket) async throws -> Int {
        var count = 0
        var next: String?
        repeat {
            let page: [HeldChunk]
            (page, next) = try await bucket.chunks(of: shard, after: next)
            count += page.count
            try Task.checkCancellation()
        } while next != nil
        return count
    }

    /// Ends with the first page that has a file's chunk which is not everywhere yet.
    ///
    /// - Parameter left: how many chunks the shard has there.
    /// - Returns: how many of them wait for the disks.
    private func remove(
        _ shard: ShardID, _ keepers: [NodeID], _ bucket: ChunkBucket, _ left: Int
    ) async throws -> Int {
        let limit = self.now().advanced(byMilliseconds: -self.settings.unnamedMilliseconds)
        var left = left
        var named: NamedChunks?
        var isWaiting = false
        var next: String?
        repeat {
            let page: [HeldChunk]
            (page, next) = try await bucket.chunks(of: shard, after: next)
            let chunks = page.map { FileChunk(digest: $0.digest, size: UInt32(clamping: $0.size)) }
            let areElsewhere = await self.areKept(chunks, of: shard, by: keepers)
            for (place, chunk) in chunks.enumerated() {
                var isEverywhere = areElsewhere[place]
                if isEverywhere { isEverywhere = try await self.isKept(chunk, of: shard) }
                if isEverywhere {
                    self.state.withLock { $0.statistics.moved += 1 }
                } else {
                    if named == nil { named = try await self.named(in: shard, .linearizable) }
                    // Without a leader: another time.
                    if named?.contains(chunk.digest) ?? true {
                        isWaiting = true
                        continue
                    }
                    // An upload that began before the move may name it yet.
                    guard page[place].writtenAt < limit else { continue }
                }
                try await bucket.remove(chunk.digest, of: shard)
                left = max(1, left - 1)
            }
        } while next != nil && !isWaiting
        return isWaiting ? left : 0
    }

    /// Which chunks all keepers beside this node say that they have.
    private func areKept(_ chunks: [FileChunk], of shard: ShardID, by keepers: [NodeID]) async -> [Bool] {
        var areKept = chunks.map { _ in true }
        for keeper in keepers where keeper != self.store.node && !chunks.isEmpty {
            let has = await self.store.peers.have(chunks, of: shard, at: keeper) ?? chunks.map { _ in false }
            areKept = zip(areKept, has).map { $0 && $1 }
        }
        return areKept
    }

    /// Reads this node's own copy whole.
    private func isKept(_ chunk: FileChunk, of shard: ShardID) async throws(CancellationError) -> Bool {
        try await self.pace.take(Int(chunk.size))
        return await self.store.read(chunk, of: shard) != nil
    }
}
