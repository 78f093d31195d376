import ChatModel
import ClusterModel
import Synchronization

/// A chunk that one of its keepers did not take when it was uploaded.
struct MissedChunk: Hashable, Sendable {
    let chunk: FileChunk
    let shard: ShardID
    let at: ContinuousClock.Instant
}

/// What other nodes missed of the chunks that this node took in. `FileKeeper` brings it to them; what finds no place here is
/// found by their own comparison.
final class MissedChunks: Sendable {
    /// About 1 MiB of memory.
    static let countMax = 16_384

    private let chunks = Mutex<[NodeID: [MissedChunk]]>([:])

    func note(_ chunk: FileChunk, of shard: ShardID, by keeper: NodeID) {
        self.add([MissedChunk(chunk: chunk, shard: shard, at: .now)], of: keeper)
    }

    func add(_ missed: some Collection<MissedChunk>, of keeper: NodeID) {
        self.chunks.withLock { chunks in
            let room = Self.countMax - chunks.values.reduce(0) { $0 + $1.count }
            guard room > 0, !missed.isEmpty else { return }
            chunks[keeper, default: []] += missed.prefix(room)
        }
    }

    func takeAll() -> [NodeID: [MissedChunk]] {
        self.chunks.withLock { chunks in
            defer { chunks = [:] }
            return chunks
        }
    }
}
