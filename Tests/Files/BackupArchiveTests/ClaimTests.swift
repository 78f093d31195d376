import ClusterModel
import Foundation
import Testing

@testable import BackupArchive

@Suite struct ClaimTests {
    private let test = TestArchive()

    private var otherWriter: ArchiveError { .otherWriter(location: self.test.root) }

    @Test func `a holder that answers keeps the archive`() async throws {
        let holder = try await self.test.claim()
        let newcomer = Task { [reader = self.test.reader] in try await ArchiveClaim(reader).take(timeout: .seconds(60))
        }
        for _ in 0..<6_000 {
            if try await holder.isContested() { break }
            try await Task.sleep(for: .milliseconds(10))
        }
        try await holder.renew()
        await #expect(throws: self.otherWriter) { try await newcomer.value }
        try await holder.renew()
        #expect(try self.test.paths("/claims/").count == 1)
    }

    @Test func `a released archive is taken without a question`() async throws {
        try await self.test.claim().release()
        try await ArchiveClaim(self.test.reader).take(timeout: .seconds(60))
        #expect(try self.test.paths("/claims/").compactMap(ObjectNames.claimNumber) == [3])
    }

    @Test func `a holder that was silent neither writes a point nor removes one`() async throws {
        let silent = try await self.test.writer(claim: self.test.claim())
        try await silent.base(index: 0, at: 0)
        try await silent.point(at: 10)
        try await silent.point(at: 20)
        _ = try await self.test.claim()
        let before = try self.test.paths()
        await #expect(throws: ArchiveError.self) { try await silent.expire(through: 99) }
        await #expect(throws: ArchiveError.self) { try await silent.point(at: 30) }
        await #expect(throws: ArchiveError.self) { try await silent.saveNotes() }
        #expect(try self.test.paths() == before)
    }

    @Test func `of many that start together one wins`() async throws {
        try await self.test.archive.store.create()
        let claims = (0..<8).map { _ in ArchiveClaim(self.test.reader) }
        _ = try await claims.concurrentMap { (try? await $0.take(timeout: .zero)) != nil }
        let holders = try await claims.concurrentMap { (try? await $0.renew()) != nil }
        #expect(holders.count { $0 } == 1)
    }

    @Test func `a damaged claim is written again`() async throws {
        let holder = try await self.test.claim()
        try flipBit(try #require(try self.test.paths("/claims/").first))
        try await holder.check()
        _ = try await self.test.reader.bytes(at: self.test.reader.names.claim(1))
    }

    @Test func `without a claim a writer stops at a point that it does not know`() async throws {
        let first = try await self.test.writer()
        try await first.base(index: 0, at: 0)
        try await first.point(at: 10)
        try await self.test.writer().point(at: 20)
        await #expect(throws: self.otherWriter) { try await first.point(at: 30) }
        await #expect(throws: self.otherWriter) { try await first.expire(through: 99) }
        #expect(try self.test.paths().count == 5)
    }
}
