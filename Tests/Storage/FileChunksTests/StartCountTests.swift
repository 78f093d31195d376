import ClusterModel
import Foundation
import Synchronization
import Testing

@testable import FileChunks

@Suite struct StartCountTests {
    @Test(arguments: [60, 600])
    func `the count of a start takes steps of one size, and writes go on between them`(count: Int) async throws {
        let (shelf, shard) = (Shelf(), ShardID(7))
        let chunks = try shelf.open()
        // Behind the count of the empty folder, so that the test takes the steps.
        try await chunks.remove([], of: shard)
        let old = (0..<count).map { Digest(of: Array("old \($0)".utf8)) }
        for digest in old {
            let file = URL(fileURLWithPath: shelf.path(digest, of: "0007"))
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data([1]).write(to: file)
        }
        chunks.state.withLock { $0.uncounted = [shard: 0] }
        #expect(chunks.countSome(atLeast: 40))
        #expect((40..<50).contains(chunks.tally.chunks))

        // Their hashes lie on both sides of where the count stands.
        for number in 0..<8 { _ = try await chunks.put([UInt8(number)], of: shard) }
        try await chunks.remove(Array(old.prefix(38)), of: shard)
        for _ in 0..<20 where chunks.countSome(atLeast: 40) {}
        #expect(chunks.tally == ChunkTally(chunks: count - 30, bytes: count - 30, rotten: 0))
        await chunks.close()
    }
}
