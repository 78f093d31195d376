import BackupArchive
import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import Routing

// Only settled files are copied: until then, the chunks of a photo still hold its location.
//
// A file that is settled at a cut was either settled in the base, or by an entry after it. The listing finds the first
// kind, because it runs between the base and the cut. The scan of the entries finds the second kind.

extension ShardCopier {
    private struct SettledFile {
        let id: FileID
        let state: FileState
        let chunks: [FileChunk]
    }

    private static let filesPerPage = 200
    /// At most 128 MiB between two turns of the other shards.
    private static let chunksPerBatch = 256
    private static let archivedChunksPerList: Int = 16_384
    private static let absentRetryInterval = Duration.seconds(600)
    /// For this long, a point waits for chunks that may be on a node or in a bucket that is down.
    private static let outageWaitMax = Duration.seconds(60)

    var isListingDue: Bool { self.listingDue.map { $0 <= .now } ?? false }

    /// Copies every settled file of the shard that the archive lacks. Call it before the cut.
    ///
    /// - Parameter interlude: runs between batches, which can take hours in all.
    func copyAllFiles(interlude: @Sendable () async throws -> Void) async throws {
        var absent: Set<Digest> = []
        var archived: [FileChunk] = []
        var last: FileID?
        repeat {
            let query = ListKeptChunks(self.shard, after: last, limit: UInt32(Self.filesPerPage))
            let files: [KeptFile] = try await self.context.router.answer(query)
            // After a renewal the archive has nearly every file. Those need no query, only a place in the chain's lists.
            let lacking: Set<Digest> = try await self.archiver.lacking(among: files.flatMap(\.chunks).map(\.digest))
            var ids: [FileID] = []
            for file in files {
                if file.chunks.contains(where: { lacking.contains($0.digest) }) {
                    ids.append(file.id)
                } else {
                    archived += file.chunks
                }
            }
            var chunks: [FileChunk] = try await self.settledFiles(among: ids).flatMap(\.chunks)
            last = files.last?.id
            if archived.count >= Self.archivedChunksPerList || last == nil {
                // The scrub may have found one of them damaged meanwhile.
                let lost: Set<Digest> = Set(try await self.upload(archived[...]))
                chunks += archived.filter { lost.contains($0.digest) }
                archived = []
            }
            absent.formUnion(try await self.keep(chunks, interlude: interlude))
            try await interlude()
        } while last != nil
        (self.absentChunks, self.listingDue) = ([], nil)
        self.noteAbsent(absent)
    }

    /// Copies the files that the archived entries have settled.
    ///
    /// - Returns: false if one of them is gone or has changed. That may have happened after the cut, which is then useless.
    func copySettledFiles() async throws -> Bool {
        var isComplete = true
        let ids = Array(self.scan.settled.keys)
        for start in stride(from: 0, to: ids.count, by: Self.filesPerPage) {
            let page = Array(ids[start...].prefix(Self.filesPerPage))
            let files = try await self.settledFiles(among: page)
            self.noteAbsent(try await self.keep(files.flatMap(\.chunks)) {})
            if files.count(where: { $0.state == self.scan.settled[$0.id] }) < page.count { isComplete = false }
            for id in page { self.scan.settled[id] = nil }
        }
        return isComplete
    }

    /// Reads each file's state together with its chunks, since inspection replaces some of them.
    private func settledFiles(among ids: [FileID]) async throws -> [SettledFile] {
        let (router, mayHold) = (self.context.router, self.context.isFinalized)
        let files = try await ids.mapConcurrently(width: 8) { id -> SettledFile? in
            do {
                let (file, pieces) =
                    mayHold
                    ? try await router.answer(GetKeptFile(id, for: nil))
                    : try await router.answer(GetFilePieces(id, for: nil))
                guard file.state != .pending, file.state != .scanning else { return nil }
                let chunks = pieces.flatMap(\.chunks) + (file.preview?.chunks ?? [])
                return SettledFile(id: id, state: file.state, chunks: chunks)
            } catch ServiceError.refused(.notFound) {
                return nil
            }
        }
        return files.compactMap { $0 }
    }

    /// - Returns: the chunks that the cluster has lost. They must not stop the backup of everything else.
    private func keep(_ chunks: [FileChunk], interlude: @Sendable () async throws -> Void) async throws -> Set<Digest> {
        var absent: Set<Digest> = []
        for start in stride(from: 0, to: chunks.count, by: Self.chunksPerBatch) {
            let batch = chunks[start...].prefix(Self.chunksPerBatch)
            if try await !self.upload(batch).isEmpty {
                try await Task.sleep(for: .seconds(1))
                absent.formUnion(try await self.upload(batch))
            }
            if !absent.isSubset(of: self.absentChunks) { try self.waitForOutage() }
            try await interlude()
        }
        return absent
    }

    /// - Returns: the chunks that no node provided.
    private func upload(_ chunks: ArraySlice<FileChunk>) async throws -> [Digest] {
        let (store, shard) = (self.context.chunks, self.shard)
        let byDigest = Dictionary(chunks.map { ($0.digest, $0) }) { first, _ in first }
        return try await self.archiver.keepChunks(Array(byDigest.keys)) { digest in
            guard let chunk = byDigest[digest] else { return nil }
            do {
                return try await store.get(chunk, of: shard)
            } catch ServiceError.unavailable {
                try Task.checkCancellation()
                return nil
            }
        }
    }

    /// Fails the attempt if the missing chunks may come back soon.
    private func waitForOutage() throws(WriterError) {
        let router = self.context.router
        let reachable = Set(router.connectedPeers + [router.nodeID])
        guard
            !reachable.isSuperset(of: router.directory.registry.active)
                || self.context.chunks.bucketCondition ?? "ok" != "ok"
        else { return self.chunksUnavailableSince = nil }
        let since = self.chunksUnavailableSince ?? .now
        self.chunksUnavailableSince = since
        guard .now - since >= Self.outageWaitMax else { throw .chunksUnavailable(self.shard) }
    }

    private func noteAbsent(_ chunks: Set<Digest>) {
        self.absentChunks.formUnion(chunks)
        if self.absentChunks.isEmpty { self.chunksUnavailableSince = nil }
        guard !chunks.isEmpty else { return }
        self.listingDue = self.listingDue ?? .now + Self.absentRetryInterval
        self.context.logger.warning(
            "The backup lacks file chunks that no node could provide",
            metadata: ["shard": "\(self.shard)", "chunks": "\(chunks.count)"])
    }
}
