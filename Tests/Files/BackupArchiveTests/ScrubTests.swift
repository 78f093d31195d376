import ClusterModel
import FileChunks
import Foundation
import Testing

@testable import BackupArchive

@Suite struct ScrubTests {
    private let test = TestArchive()

    private func filled() async throws -> ArchiveWriter {
        let writer = try await self.test.writer(claim: self.test.claim())
        try await writer.base(index: 3, at: 0)
        try await writer.append(entries(4...6))
        try await writer.keep("a file")
        try await writer.point(at: 10)
        return writer
    }

    /// - Returns: the number of steps that failed.
    @discardableResult
    private func scrub(_ writer: ArchiveWriter) async throws -> Int {
        var (scrub, failures) = (ArchiveScrub(writer), 0)
        for _ in 0..<100 {
            do { if try await scrub.step().isEnd { return failures } } catch { failures += 1 }
        }
        Issue.record("the pass does not end")
        return failures
    }

    private func repair(_ writer: ArchiveWriter, files: [String] = ["a file"]) async throws {
        let repairs = await writer.repairs()
        if repairs.bases.contains(.directory) { try await writer.base(index: 6, at: 20) }
        if !repairs.isEmpty { for file in files { try await writer.keep(file) } }
        try await writer.point(at: 30)
        try await writer.finish(repairs)
    }

    @Test func `a whole archive has no damage, also with a chunk that the cluster has lost`() async throws {
        let writer = try await self.filled()
        _ = try await writer.shard(.directory).keepChunks([.zero]) { _ in nil }
        try await self.scrub(writer)
        let health = await writer.health()
        #expect(health.damaged.isEmpty && health.damagedEarlier.isEmpty && health.repairedCount == 0)
        #expect(health.lastPass?.objects == 7)
    }

    @Test(arguments: ["-00000000", "-base", "/entries/", "/chunks/"], [true, false])
    func `a damaged or missing object is found, and the next point is whole`(kind: String, isMissing: Bool) async throws
    {
        let writer = try await self.filled()
        let path = try #require(try self.test.paths(kind).first)
        if isMissing { try FileManager.default.removeItem(atPath: path) } else { try flipBit(path) }
        try await self.scrub(writer)
        #expect(await writer.health().damaged.count == 1)
        try await self.repair(writer)
        _ = try await self.test.contents()
        #expect(try await self.test.has("a file"))
        try await self.scrub(writer)
        let health = await writer.health()
        #expect(health.damaged.isEmpty && health.repairedCount == 1)
        #expect(health.damagedEarlier.count == (kind == "/chunks/" ? 0 : 1))
        try await writer.expire(through: 99)
        try await self.scrub(writer)
        #expect(await writer.health().damagedEarlier.isEmpty)
    }

    @Test(arguments: ["/points/", "/chunk-lists/"])
    func `the last point and a chunk list are written again at once`(kind: String) async throws {
        let writer = try await self.filled()
        try flipBit(try #require(try self.test.paths(kind).first))
        try await self.scrub(writer)
        try await self.scrub(writer)
        let health = await writer.health()
        #expect(health.damaged.isEmpty && health.damagedEarlier.isEmpty && health.repairedCount == 1)
        _ = try await self.test.contents()
    }

    @Test func `the damaged chunk of a deleted file is reported, and not trusted for a new one`() async throws {
        var writer = try await self.filled()
        try flipBit(try #require(try self.test.paths("/chunks/").first))
        try await self.scrub(writer)
        try await self.repair(writer, files: [])
        writer = try await self.test.writer(claim: self.test.claim())
        #expect(await writer.health().damagedEarlier.count == 1)
        #expect(await writer.repairs().isEmpty)
        try await writer.keep("a file")
        #expect(try await self.test.has("a file"))
    }

    @Test func `the next writer continues a pass, and knows what it found`() async throws {
        let first = try await self.filled()
        try flipBit(try #require(try self.test.paths("-00000000").first))
        var scrub = ArchiveScrub(first)
        for _ in 0..<4 { _ = try await scrub.step() }
        try await first.saveNotes()
        // It would be repaired if it were read again.
        try flipBit(try #require(try self.test.paths("/chunk-lists/").first))
        let second = try await self.test.writer(claim: self.test.claim())
        #expect(await second.repairs().bases == [.directory])
        try await self.scrub(second)
        #expect(await second.health().lastPass?.objects == 6)
        #expect(await second.health().repairedCount == 0)
    }

    @Test func `an object that cannot be read is damaged, but an archive that is down is not`() async throws {
        let writer = try await self.filled()
        let away = self.test.folder + "/away"
        try FileManager.default.moveItem(atPath: self.test.root, toPath: away)
        var scrub = ArchiveScrub(writer)
        for _ in 0..<5 { await #expect(throws: ArchiveError.self) { try await scrub.step() } }
        try FileManager.default.moveItem(atPath: away, toPath: self.test.root)

        let path = try #require(try self.test.paths("/entries/").first)
        try FileManager.default.removeItem(atPath: path)
        try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: path)
        #expect(try await self.scrub(writer) == 2)
        #expect(await writer.health().damaged.map { "\(self.test.root)/\($0)" } == [path])
    }

    @Test func `no point expires while the last one needs repair`() async throws {
        let writer = try await self.filled()
        try await writer.point(at: 20)
        try await writer.saveNotes()
        try flipBit(try #require(try self.test.paths("/entries/").first))
        try await self.scrub(writer)
        #expect(try await writer.expire(at: .now + .seconds(900)) { _ in [] } == ExpiryReport())
        try await self.repair(writer)
        #expect(try await writer.expire { _ in [] }.points == 1)
    }
}
