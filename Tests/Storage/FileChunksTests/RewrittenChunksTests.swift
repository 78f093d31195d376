import ClusterModel
import Testing

@testable import FileChunks

@Suite struct RewrittenChunksTests {
    private let start = ContinuousClock.now

    private func digest(_ number: Int) -> Digest { Digest(of: Array(String(number).utf8)) }

    @Test func `a rewritten chunk is remembered for a day`() {
        var chunks = RewrittenChunks()
        chunks.note(self.digest(1), at: self.start)
        #expect(chunks.mayContain(self.digest(1), at: self.start + .seconds(3_600)))
        #expect(!chunks.mayContain(self.digest(2), at: self.start))
        #expect(!chunks.mayContain(self.digest(1), at: self.start + RewrittenChunks.memory))
    }

    @Test func `with too many to remember, every chunk counts as rewritten`() {
        var chunks = RewrittenChunks()
        for number in 0...RewrittenChunks.countMax { chunks.note(self.digest(number), at: self.start) }
        #expect(chunks.mayContain(self.digest(0), at: self.start))
        #expect(!chunks.mayContain(self.digest(0), at: self.start + RewrittenChunks.memory))
    }

    @Test func `the chunks of a deleted file stay if a second upload has written them`() async throws {
        let shelf = Shelf()
        let chunks = try shelf.open()
        let shard = ShardID(7)
        let digests = [try await chunks.put([1], of: shard), try await chunks.put([2], of: shard)]
        _ = try await chunks.put([2], of: shard)
        let later = Timestamp(milliseconds: 1 << 45)
        #expect(try await chunks.reclaim(digests[0], of: shard, writtenBefore: later))
        #expect(try await !chunks.reclaim(digests[1], of: shard, writtenBefore: later))
        #expect(try await chunks.has(digests.map { ($0, 1) }, of: shard) == [false, true])
        await chunks.close()
        withExtendedLifetime(shelf) {}
    }
}
