import ClusterModel
import FileChunks
import Raft
import Testing

@testable import BackupArchive

@Suite struct RenewalTests {
    private let test = TestArchive()
    private let base: [UInt8] = [5, 6, 7]

    private func writerWithPoint() async throws -> ArchiveWriter {
        let writer = try await self.test.writer()
        try await writer.base([1], index: 0, at: 0)
        try await writer.keep("kept")
        try await writer.append(entries(1...2))
        try await writer.point(at: 10)
        return writer
    }

    /// Reads a byte at a time, and the log grows by an entry with each.
    private func upload(
        with writer: ArchiveWriter, during: @Sendable (UInt64) async throws -> Void = { _ in }
    ) async throws -> Chain {
        try await writer.shard(.directory).uploadBase(
            snapshot(of: self.base, index: 2), incarnation: GroupIncarnation(9), at: moment(15),
            backlog: { entries($0.lastIndex.rawValue + 1...$0.lastIndex.rawValue + 1) },
            read: { offset in
                try await during(offset)
                return [self.base[Int(offset)]]
            })
    }

    @Test func `points and expiry go on while a base is uploaded, and both chains have the entries`() async throws {
        let writer = try await self.writerWithPoint()
        let chain = try await self.upload(with: writer) { offset in
            try await writer.append(entries(3 + offset...3 + offset))
            try await writer.point(at: 20 + Int64(offset))
            try await writer.expire(through: 20)
        }
        #expect(try await self.test.contents() == ([1], entries(1...5)))

        await writer.shard(.directory).adopt(chain)
        try await writer.append(entries(6...6))
        try await writer.point(at: 30)
        #expect(try await self.test.contents() == (self.base, entries(3...6)))
        #expect(try await self.test.contents(at: 21) == ([1], entries(1...4)))
    }

    @Test func `the next upload removes a chain that was never adopted`() async throws {
        let writer = try await self.writerWithPoint()
        let dropped = try await self.upload(with: writer)
        #expect(try self.test.paths("\(dropped.id)").count == 5)
        try await writer.base(index: 2, at: 20)
        #expect(try self.test.paths("\(dropped.id)").isEmpty)
        #expect(try await self.test.contents() == ([1], entries(1...2)))
    }

    @Test func `a new chain lacks only the chunks that are new or damaged`() async throws {
        let writer = try await self.writerWithPoint()
        try await writer.keep("damaged")
        try await writer.base(index: 2, at: 20)
        let digests = ["kept", "damaged", "new"].map { Digest(of: Array($0.utf8)) }
        let shard = await writer.shard(.directory)
        await shard.distrust(writer.cluster.envelope.chunkID(digests[1]))
        #expect(try await shard.lacking(among: digests) == Set(digests[1...]))
    }
}
