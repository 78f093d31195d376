import BackupArchive
import ChatMachine
import ChatModel
import ClusterModel
import Projections

/// The uploaded files of one shard at a restore point.
struct ShardFiles {
    private let point: ShardPoint
    private let machine: ShardMachine
    private let projection: ShardProjection
    private let unsettled: Set<FileID>
    private let absentChunks: Set<Digest>

    private struct File {
        let record: FileRecord
        let content: [FileChunk]
        let preview: [FileChunk]

        var chunks: [FileChunk] { self.content + self.preview }
    }

    private static let chunksInFlight = 8

    init(at point: ShardPoint, _ machine: ShardMachine, _ projection: ShardProjection) {
        self.point = point
        self.machine = machine
        self.projection = projection
        self.unsettled = Set(machine.unsettledFiles)
        self.absentChunks = Set(point.absentChunks)
    }

    /// The space that the chunks take on a disk. Reads nothing from the archive.
    func diskBytes() async throws -> UInt64 {
        var chunks: Set<FileChunk> = []
        _ = try await self.eachPage { chunks.formUnion($0.flatMap(\.chunks)) }
        return chunks.reduce(0) { $0 + RestoreSpace.onDisk(UInt64($1.size)) }
    }

    /// Reads and checks the chunks. Damage costs only the files that it is in.
    ///
    /// - Parameters:
    ///   - target: gets the chunks; nil to discard them.
    ///   - isResuming: skips the chunks that `target` holds.
    func read(
        from source: PointSource, into target: (any ChunkTarget)?, isResuming: Bool
    ) async throws -> FileLosses {
        var losses = FileLosses()
        let shard = self.point.shard
        let absent = try await self.eachPage { files in
            let chunks = Array(Set(files.flatMap(\.chunks)))
            let results = try await chunks.concurrentMap(width: Self.chunksInFlight) { chunk -> String? in
                defer { source.progress.update { $0.bytes += Int(chunk.size) } }
                if isResuming, try await target?.holds(chunk, of: shard) == true { return nil }
                return try await Self.copy(chunk, of: shard, from: source.cluster, into: target)
            }
            let reasons = Dictionary(uniqueKeysWithValues: zip(chunks, results)).compactMapValues { $0 }
            for file in files {
                let (id, name) = (file.record.id, file.record.name)
                if let reason = file.content.compactMap({ reasons[$0] }).first {
                    losses.damaged.append(FileLosses.Damage(id: id, name: name, reason: reason))
                } else if let reason = file.preview.compactMap({ reasons[$0] }).first {
                    losses.damagedPreviews.append(FileLosses.Damage(id: id, name: name, reason: reason))
                }
            }
            source.progress.update { $0.files += files.count }
        }
        losses.absent = absent
        return losses
    }

    /// - Returns: what is wrong with the chunk in the archive, or nil.
    private static func copy(
        _ chunk: FileChunk, of shard: ShardID, from cluster: ClusterArchive, into target: (any ChunkTarget)?
    ) async throws -> String? {
        let bytes: [UInt8]
        do {
            bytes = try await cluster.chunk(chunk.digest, of: shard)
        } catch let error where ShardFailure(shard: shard, cause: error).isArchiveDamage {
            return "\(error)"
        }
        try await target?.store(bytes, as: chunk, of: shard)
        return nil
    }

    /// Passes the files that the archive should hold to `body`.
    ///
    /// - Returns: the others, which had not settled or which the cluster had lost.
    private func eachPage(_ body: ([File]) async throws -> Void) async throws -> [FileID] {
        var absent = self.unsettled
        var after: FileID?
        while true {
            try Task.checkCancellation()
            let page = try self.page(after: after)
            guard let last = page.last else { return absent.sorted() }
            after = last.id
            var files: [File] = []
            for kept in page where !self.unsettled.contains(kept.id) {
                guard let file = self.file(kept) else { continue }
                if file.content.contains(where: { self.absentChunks.contains($0.digest) }) {
                    absent.insert(kept.id)
                } else {
                    files.append(file)
                }
            }
            try await body(files)
        }
    }

    private func page(after: FileID?) throws -> [KeptFile] {
        let query = ListKeptChunks(self.point.shard, after: after, limit: 200)
        guard case .needsHistory(let request) = self.machine.answer(query),
            case .keptFiles(let files) = try self.projection.answer(request)
        else { throw RestoreFailure.inconsistent("its files cannot be listed") }
        return files
    }

    /// - Returns: nil if no file has these chunks any more.
    private func file(_ kept: KeptFile) -> File? {
        guard let record = self.machine.keptFile(kept.id) else { return nil }
        // The listing starts with the preview's chunks.
        let preview = record.preview?.chunks ?? []
        return File(
            record: record, content: Array(kept.chunks.dropFirst(preview.count)),
            preview: preview.filter { !self.absentChunks.contains($0.digest) })
    }
}
