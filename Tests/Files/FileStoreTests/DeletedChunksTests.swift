import ChatModel
import ClusterModel
import Testing

@testable import FileStore

struct DeletedChunksTests {
    @Test func `a chunk counts as deleted only after a file has named it, from the time of that listing`() {
        var chunks = DeletedChunks()
        #expect(chunks.update(named: [1], at: Timestamp(milliseconds: 10)).isEmpty)
        #expect(chunks.update(named: [1, 2], at: Timestamp(milliseconds: 20)).isEmpty)
        #expect(chunks.update(named: [2], at: Timestamp(milliseconds: 30)) == [1: Timestamp(milliseconds: 10)])
        chunks.forget([1])
        #expect(chunks.update(named: [], at: Timestamp(milliseconds: 40)) == [2: Timestamp(milliseconds: 20)])
    }
}
