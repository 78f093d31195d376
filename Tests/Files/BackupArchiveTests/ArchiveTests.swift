import ClusterModel
import FileChunks
import Foundation
import PeerTransport
import Raft
import Testing

@testable import BackupArchive

@Suite struct ArchiveTests {
    private let test = TestArchive()

    private func filled() async throws -> ArchiveWriter {
        let writer = try await self.test.writer()
        try await writer.base(index: 3, at: 0)
        try await writer.append(entries(4...6))
        try await writer.append(entries(7...9))
        try await writer.keep("a secret file")
        try await writer.point(at: 10)
        return writer
    }

    private func readEverything() async throws {
        _ = try await self.test.contents()
        _ = try await self.test.reader.chunk(Digest(of: Array("a secret file".utf8)), of: .directory)
    }

    @Test func `a large base and many entries come back as they were written`() async throws {
        let writer = try await self.test.writer()
        let base = Array(String(repeating: "0123456789a", count: 400_000).utf8)
        let written = entries(4...40, repeats: 20_000)
        try await writer.base(base, index: 3, at: 0)
        try await writer.append(written)
        try await writer.point(at: 10, index: 21)
        let last = try await writer.point(at: 20)

        #expect(try self.test.paths("/bases/").count == 4)
        #expect(try self.test.paths("/entries/").count > 8)
        #expect(try await self.test.reader.point() == last)
        #expect(last.shards[0].chain.incarnation == GroupIncarnation(9))
        let contents = try await self.test.contents()
        let isSame = contents.base == base && contents.entries == written
        #expect(isSame)
        #expect(try await self.test.contents(at: 19).entries.map(\.index.rawValue) == Array(4...21))
        var tail = try await self.test.reader.entries(of: last.shards[0], after: LogIndex(21))
        #expect(try await tail.next()?.first?.index == LogIndex(22))
    }

    @Test func `a time selects the last point at or before it, and gaps separate ranges`() async throws {
        let writer = try await self.filled()
        try await writer.point(at: 20)
        try await writer.point(at: 90, isAfterGap: true)
        let reader = self.test.reader
        for (asked, found): (Int64, Int64) in [(10, 10), (19, 10), (20, 20), (89, 20), (200_000_000_000, 90)] {
            #expect(try await reader.point(at: moment(asked)).time == moment(found))
        }
        for early in [moment(9), Timestamp(milliseconds: -5)] {
            await #expect(throws: ArchiveError.beforeFirstPoint(early, first: moment(10))) {
                try await reader.point(at: early)
            }
        }
        #expect(
            try await reader.ranges() == [
                PointRange(from: moment(10), to: moment(20), count: 2),
                PointRange(from: moment(90), to: moment(90), count: 1),
            ])
    }

    @Test func `a clock that goes back hides no point`() async throws {
        let writer = try await self.filled()
        try await writer.append(entries(10...10))
        #expect(try await writer.point(at: 5).time > moment(10))
        #expect(try await self.test.contents().entries == entries(4...10))
    }

    @Test func `no object or name shows text or the hash of a file`() async throws {
        _ = try await self.filled()
        let hash = Digest(of: Array("a secret file".utf8)).description.prefix(16)
        for path in try self.test.paths() {
            #expect(FileManager.default.contents(atPath: path)?.range(of: Data("secret".utf8)) == nil)
            #expect(!path.contains(hash))
        }
    }

    @Test func `every changed, truncated or missing object is reported`() async throws {
        _ = try await self.filled()
        let paths = try ["/bases/", "/entries/", "/chunks/", "/points/"].flatMap { try self.test.paths($0) }
        #expect(paths.count == 6)
        for path in paths {
            let good = try #require(FileManager.default.contents(atPath: path))
            var variants: [Data?] = [Data(), good.dropLast(), good + [0]]
            for offset in [0, 8, 12, 30, 40, good.count - 1] {
                var changed = good
                changed[offset] ^= 2
                variants.append(changed)
            }
            if !path.contains("/points/") { variants.append(nil) }
            for variant in variants {
                try FileManager.default.removeItem(atPath: path)
                try variant?.write(to: URL(filePath: path))
                let error = await #expect(throws: ArchiveError.self) { try await self.readEverything() }
                #expect(error?.isDamage == true, "\(path)")
                try good.write(to: URL(filePath: path))
            }
        }
        try await self.readEverything()
    }

    @Test func `an object is valid only under its own name`() throws {
        let envelope = self.test.reader.envelope
        let object = try envelope.seal([1, 2, 3], as: "a", compressing: true)
        #expect(try envelope.open(object, as: "a") == [1, 2, 3])
        #expect(throws: ArchiveError.self) { try envelope.open(object, as: "b") }
    }

    @Test func `another key neither reads nor writes`() async throws {
        _ = try await self.filled()
        let key = BackupKey(.generate())
        let other = Archive(store: self.test.archive.store, key: key)
        let expected = ArchiveError.wrongKey(archive: self.test.key.fingerprint, given: key.fingerprint)
        await #expect(throws: expected) { try await other.cluster(nil).point() }
        await #expect(throws: expected) {
            try await ArchiveWriter.open(other, cluster: TestArchive.cluster, keep: TestArchive.keep)
        }
    }

    @Test func `the default cluster is the only one that has a point`() async throws {
        let other = ClusterID(high: 3, low: 4)
        let second = try await self.test.writer(of: other)
        await #expect(throws: ArchiveError.noBackup(location: self.test.root)) {
            try await self.test.archive.cluster(nil)
        }
        _ = try await self.filled()
        #expect(try await self.test.archive.cluster(nil).id == TestArchive.cluster)
        await #expect(throws: ArchiveError.unknownCluster(other, known: [TestArchive.cluster])) {
            try await self.test.archive.cluster(other)
        }
        try await second.base(index: 0, at: 0)
        try await second.point(at: 1)
        await #expect(throws: ArchiveError.severalClusters([TestArchive.cluster, other])) {
            try await self.test.archive.cluster(nil)
        }
    }

    @Test func `two writers that continue one chain do not mix their entries`() async throws {
        let first = try await self.filled()
        let second = try await self.test.writer(claim: self.test.claim())
        try await first.append(entries(10...12, "first"))
        try await second.append(entries(10...12, "second"))
        try await first.point(at: 20)
        try await second.point(at: 30)
        #expect(try await self.test.contents(at: 20).entries == entries(4...9) + entries(10...12, "first"))
        #expect(try await self.test.contents(at: 30).entries == entries(4...9) + entries(10...12, "second"))
    }

    @Test(arguments: ["/bases/", "/entries/", "/points/"])
    func `a writer does not continue a chain that has lost an object`(_ kind: String) async throws {
        _ = try await self.filled()
        #expect(try await self.test.writer().shard(.directory).chain?.lastIndex == LogIndex(9))
        try FileManager.default.removeItem(atPath: try #require(try self.test.paths(kind).first))
        #expect(try await self.test.writer().shard(.directory).chain == nil)
    }

    @Test func `a folder that vanishes is not recreated, and an emptied one gets no point`() async throws {
        let writer = try await self.filled()
        try FileManager.default.removeItem(atPath: self.test.root)
        await #expect(throws: ArchiveError.self) { try await writer.append(entries(10...10)) }
        #expect(!FileManager.default.fileExists(atPath: self.test.root))
        try await self.test.archive.store.create()
        let error = await #expect(throws: ArchiveError.self) { try await writer.point(at: 20) }
        #expect(error?.isDamage == true)
    }

    @Test func `input that would break a restore is refused`() async throws {
        let writer = try await self.filled()
        let shard = await writer.shard(.directory)
        await #expect(throws: ArchiveError.self) { try await writer.append(entries(11...12)) }
        await #expect(throws: ArchiveError.self) { try await writer.point(at: 20, index: 10) }
        await #expect(throws: ArchiveError.self) { try await shard.keepChunks([.zero]) { _ in [1] } }
        await #expect(throws: ArchiveError.self) {
            try await shard.uploadBase(
                snapshot(of: [1], index: 9), incarnation: .founding, at: moment(20), read: { _ in [2] })
        }
        #expect(await shard.chain?.baseIndex == LogIndex(3))
        // The next base removes the piece of the one that failed.
        try await writer.base(index: 9, at: 30)
        #expect(try self.test.paths("/bases/").count == 4)
    }

    @Test func `a chunk is fetched once, also after a restart and for a new base`() async throws {
        _ = try await self.filled()
        let writer = try await self.test.writer()
        try await writer.base(index: 9, at: 20)
        let known = Digest(of: Array("a secret file".utf8))
        #expect(try await writer.shard(.directory).keepChunks([known, .zero]) { _ in nil } == [.zero])
    }
}
