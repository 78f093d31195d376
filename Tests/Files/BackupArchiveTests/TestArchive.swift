import ClusterModel
import FileChunks
import Foundation
import PeerTransport
import Projections
import Raft
import Testing

@testable import BackupArchive

/// An archive of a cluster with one shard, in a temporary folder.
final class TestArchive: Sendable {
    static let cluster = ClusterID(high: 1, low: 2)
    static let keep = Duration.seconds(800)

    let folder = NSTemporaryDirectory() + "roost-archive-\(UUID())"
    let key = BackupKey(.generate())

    var root: String { self.folder + "/archive" }
    var archive: Archive { Archive(store: FolderStore(path: self.root), key: self.key) }
    var reader: ClusterArchive { ClusterArchive(Self.cluster, in: self.archive) }

    deinit { try? FileManager.default.removeItem(atPath: self.folder) }

    func writer(of cluster: ClusterID = TestArchive.cluster, claim: ArchiveClaim? = nil) async throws -> ArchiveWriter {
        try await self.archive.store.create()
        return try await ArchiveWriter.open(self.archive, cluster: cluster, keep: Self.keep, claim: claim)
    }

    /// Takes the archive from any holder that does not answer at once.
    func claim() async throws -> ArchiveClaim {
        try await self.archive.store.create()
        let claim = ArchiveClaim(self.reader)
        try await claim.take(timeout: .zero)
        return claim
    }

    func has(_ text: String) async throws -> Bool {
        try await unlessDamaged { try await self.reader.chunk(Digest(of: Array(text.utf8)), of: .directory) } != nil
    }

    /// The paths of the objects whose names contain `part`.
    func paths(_ part: String = "/") throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: self.root).map { "\(self.root)/\($0)" }.sorted().filter {
            $0.dropFirst(self.root.count).contains(part) && FileManager.default.contents(atPath: $0) != nil
        }
    }

    /// What a restore reads for a time.
    func contents(at second: Int64? = nil) async throws -> (base: [UInt8], entries: [Entry]) {
        let shard = try await self.reader.point(at: second.map(moment)).shards[0]
        let path = self.folder + "/base"
        _ = try await self.reader.readBase(of: shard.chain, to: path)
        var source = try await self.reader.entries(of: shard)
        var entries: [Entry] = []
        while let batch = try await source.next() { entries += batch }
        return (Array(try #require(FileManager.default.contents(atPath: path))), entries)
    }
}

func moment(_ second: Int64) -> Timestamp { Timestamp(milliseconds: 1_800_000_000_000 + second * 1_000) }

func entries(_ indices: ClosedRange<UInt64>, _ text: String = "a secret plan", repeats: Int = 1) -> [Entry] {
    indices.map {
        Entry(
            index: LogIndex($0), term: Term(2),
            payload: .command(Array(String(repeating: "\(text) \($0)", count: repeats).utf8)))
    }
}

func snapshot(of bytes: [UInt8], index: UInt64) -> SnapshotFile {
    SnapshotFile(
        appliedIndex: LogIndex(index), stateHash: 7, bytes: UInt64(bytes.count), digest: Digest(of: bytes).encoded,
        schemaVersion: 1)
}

func flipBit(_ path: String) throws {
    var bytes = try #require(FileManager.default.contents(atPath: path))
    bytes[bytes.count / 2] ^= 4
    try bytes.write(to: URL(filePath: path))
}

extension ArchiveWriter {
    /// Expires as if the points through this second were older than `keep`.
    @discardableResult
    func expire(through second: Int64, live: [String] = []) async throws -> ExpiryReport {
        let horizon = PointName(time: moment(second), rangeStart: .zero)
        return try await self.expire(before: horizon) { _ in live.map { Digest(of: Array($0.utf8)) } }
    }

    @discardableResult
    func base(_ bytes: [UInt8] = Array("a secret base".utf8), index: UInt64, at second: Int64) async throws -> Chain {
        let chain = try await self.shard(.directory).uploadBase(
            snapshot(of: bytes, index: index), incarnation: GroupIncarnation(9), at: moment(second),
            read: { Array(bytes[Int($0)...].prefix(700_000)) })
        await self.shard(.directory).adopt(chain)
        return chain
    }

    @discardableResult
    func append(_ entries: [Entry]) async throws -> Chain { try await self.shard(.directory).append(entries) }

    func keep(_ texts: String...) async throws {
        let chunks = Dictionary(uniqueKeysWithValues: texts.map { (Digest(of: Array($0.utf8)), Array($0.utf8)) })
        let absent = try await self.shard(.directory).keepChunks(Array(chunks.keys)) { chunks[$0] }
        #expect(absent.isEmpty)
    }

    @discardableResult
    func point(at second: Int64, index: UInt64? = nil, isAfterGap: Bool = false) async throws -> RestorePoint {
        let chain = try #require(await self.shard(.directory).chain)
        let shard = ShardPoint(chain: chain, index: index.map { LogIndex($0) } ?? chain.lastIndex, stateHash: 7)
        return try await self.commit([shard], at: moment(second), isAfterGap: isAfterGap)
    }
}
