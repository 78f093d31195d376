import ClusterModel
import FileChunks
import Foundation
import Raft
import Testing

@testable import BackupArchive

@Suite struct ExpiryTests {
    private let test = TestArchive()

    /// Points at 10 and 20 in one chain, and at 710 in the next, which no longer needs the chunk "deleted".
    private func twoChains() async throws -> ArchiveWriter {
        let writer = try await self.test.writer()
        try await writer.base(index: 0, at: 0)
        try await writer.keep("deleted", "kept")
        try await writer.append(entries(1...2))
        try await writer.point(at: 10)
        try await writer.append(entries(3...3))
        try await writer.point(at: 20)
        try await writer.base([5], index: 3, at: 700)
        try await writer.keep("kept")
        try await writer.point(at: 710)
        return writer
    }

    @Test func `every time within the retention can still be restored`() async throws {
        let writer = try await self.twoChains()
        #expect(try await writer.expire(through: 19) == ExpiryReport())
        #expect(try await writer.expire(through: 709) == ExpiryReport(points: 1))
        #expect(try await self.test.contents(at: 709).entries == entries(1...3))
        #expect(try await self.test.has("deleted"))
    }

    @Test func `a chain and its chunks go with its last point, and the last point stays`() async throws {
        let writer = try await self.twoChains()
        #expect(
            try await writer.expire(through: 99_199) == ExpiryReport(points: 2, objects: 6))
        #expect(try await self.test.reader.pointTimes() == [moment(710)])
        #expect(try await self.test.contents().base == [5])
        #expect(try await self.test.has("kept"))
        #expect(try await !self.test.has("deleted"))
        // The same file is uploaded again.
        try await writer.keep("deleted")
        #expect(try await self.test.has("deleted"))
    }

    @Test func `a chain that has no point yet keeps its chunks`() async throws {
        let writer = try await self.twoChains()
        try await writer.base(index: 3, at: 1_500)
        try await writer.keep("new")
        try await writer.expire(through: 710)
        #expect(try await self.test.has("new"))
        #expect(try await self.test.has("kept"))
    }

    @Test func `a deposed writer's point does not expire the chain that its successor uses`() async throws {
        let deposed = try await self.test.writer()
        try await deposed.base([1], index: 0, at: 0)
        try await deposed.point(at: 10)
        let successor = try await self.test.writer(claim: self.test.claim())
        try await deposed.base([2], index: 0, at: 15)
        try await deposed.point(at: 20)
        try await successor.point(at: 30)
        try await successor.base([3], index: 0, at: 700)
        try await successor.point(at: 710)
        try await successor.expire(through: 25)
        #expect(try await self.test.contents(at: 25).base == [2])
        #expect(try await self.test.contents(at: 30).base == [1])
    }

    @Test func `a deposed writer's expiry keeps a chunk that its successor uploads meanwhile`() async throws {
        let successor = try await self.twoChains()
        let store = InterruptedStore(store: self.test.archive.store) { try await successor.keep("new") }
        let deposed = try await ArchiveWriter.open(
            self.test.archive.with(store: store), cluster: TestArchive.cluster, keep: TestArchive.keep)
        try await deposed.expire(through: 99_199)
        #expect(try await self.test.has("new"))
        #expect(try await !self.test.has("deleted"))
    }

    @Test func `nothing is removed while the last point is damaged`() async throws {
        let writer = try await self.twoChains()
        let before = try self.test.paths()
        try Data().write(to: URL(filePath: try #require(try self.test.paths("/points/").first)))
        await #expect(throws: ArchiveError.self) { try await writer.expire(through: 9_199) }
        #expect(try self.test.paths() == before)
    }

    @Test func `on an idle cluster an entry is gone after twice the retention`() async throws {
        let writer = try await self.test.writer()
        try await writer.base(index: 0, at: 0)
        try await writer.append(entries(1...2))
        try await writer.point(at: 1)
        let start = ContinuousClock.now
        let step = ArchiveWriter.expiryInterval(keep: TestArchive.keep).components.seconds
        for second in stride(from: step - 1, through: 1_600, by: Int(step)) {
            if await writer.shard(.directory).chain?.needsNewBase(at: moment(second), keep: TestArchive.keep) == true {
                try await writer.base(index: 2, at: second)
                try await writer.point(at: second)
            }
            try await writer.expire(at: start + .seconds(second)) { _ in [] }
        }
        #expect(try self.test.paths("/entries/").isEmpty)
        #expect(try self.test.paths("/bases/").count == 2)
    }

    @Test func `a clock that is ahead removes no point, also after a restart`() async throws {
        var writer = try await self.test.writer(claim: self.test.claim())
        try await writer.base(index: 0, at: 0)
        for second: Int64 in [10, 20, 30] { try await writer.point(at: second) }
        for second: Int64 in [3_000_000, 3_000_010] {
            try await writer.saveNotes()
            writer = try await self.test.writer(claim: self.test.claim())
            try await writer.point(at: second)
            #expect(try await writer.expire(at: .now + .seconds(60)) { _ in [] } == ExpiryReport())
        }
        // Of the 800 seconds, the writer before has counted 60.
        #expect(try await writer.expire(at: .now + .seconds(750)) { _ in [] }.points == 2)
    }

    @Test func `without notes the points age by their dates, but not by a jump`() async throws {
        let first = try await self.test.writer()
        try await first.base(index: 0, at: 0)
        for second in Array(stride(from: Int64(0), through: 900, by: 100)) + [3_000_000] {
            try await first.point(at: second)
        }
        try await self.test.writer().expire { _ in [] }
        #expect(try await self.test.reader.pointTimes().first == moment(200))
    }

    @Test func `a chain from after a step back of the clock is not taken for an old one`() async throws {
        let first = try await self.test.writer()
        try await first.base([1], index: 0, at: 5_000)
        try await first.point(at: 5_000)
        try flipBit(try #require(try self.test.paths("/points/").first))
        let second = try await self.test.writer()
        try await second.base([2], index: 0, at: 10)
        try await second.point(at: 10)
        #expect(try await second.expire(through: 9_000) == ExpiryReport(points: 1, objects: 2))
        #expect(try await self.test.contents().base == [2])
    }

    @Test func `a chain from the future is renewed once`() async throws {
        let first = try await self.test.writer()
        try await first.base(index: 0, at: 5_000)
        try await first.append(entries(1...1))
        try await first.point(at: 5_000)
        let second = try await self.test.writer()
        #expect(await second.shard(.directory).needsNewBase(at: moment(10), keep: TestArchive.keep))
        try await second.base(index: 1, at: 10)
        try await second.append(entries(2...2))
        #expect(await !second.shard(.directory).needsNewBase(at: moment(20), keep: TestArchive.keep))
    }

    @Test func `a missing chunk list costs no chunk of a live file`() async throws {
        let writer = try await self.twoChains()
        try FileManager.default.removeItem(atPath: try #require(try self.test.paths("/chunk-lists/").last))
        try await writer.expire(through: 999, live: ["kept"])
        #expect(try await self.test.has("kept"))
        #expect(try await !self.test.has("deleted"))
        #expect(try self.test.paths("/chunk-lists/").count == 1)
    }

    @Test func `entries that outweigh their base ask for a new one`() async throws {
        let writer = try await self.test.writer()
        try await writer.base(index: 0, at: 0)
        #expect(try await !writer.append(entries(1...1)).needsNewBase(at: moment(1), keep: TestArchive.keep))
        #expect(
            try await writer.append(entries(2...6, repeats: 70_000)).needsNewBase(at: moment(1), keep: TestArchive.keep)
        )
    }
}

/// Runs `interruption` right after each listing of chunk lists.
private struct InterruptedStore: ArchiveStore {
    let store: any ArchiveStore
    let interruption: @Sendable () async throws -> Void

    var description: String { self.store.description }

    func create() async throws { try await self.store.create() }
    func put(_ bytes: [UInt8], at name: String) async throws { try await self.store.put(bytes, at: name) }
    func get(_ name: String) async throws -> [UInt8]? { try await self.store.get(name) }
    func remove(_ name: String) async throws { try await self.store.remove(name) }

    func list(_ prefix: String, after: String?) async throws -> (names: [String], isTruncated: Bool) {
        let page = try await self.store.list(prefix, after: after)
        if prefix.contains("/chunk-lists/") { try await self.interruption() }
        return page
    }
}
