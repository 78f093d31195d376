import ChatModel
import ClusterActors
import ClusterModel
import Persistence
import Semaphores
import Synchronization

/// Calls the `PersistenceActor` of other nodes for chunks, and bounds the bytes in flight to each node.
final class ChunkPeers: Sendable {
    private struct Peer {
        // Half of the connection's outbox, which snapshots use too.
        let sending = AsyncSemaphore(limit: 4 << 20)
        let fetching = AsyncSemaphore(limit: 4 << 20)
        /// A node that let a call wait for all its time is left alone until then.
        var restsUntil: ContinuousClock.Instant?
    }

    enum Finding: Sendable {
        case bytes([UInt8])
        case missing
        case silent
    }

    private let system: ClusterActorSystem
    private let settings: FileStoreSettings
    /// Of all nodes that were ever asked: as many as the cluster has had since the start.
    private let peers = Mutex<[NodeID: Peer]>([:])

    init(system: ClusterActorSystem, settings: FileStoreSettings) {
        self.system = system
        self.settings = settings
    }

    /// Sends a chunk, and returns when the node has it on disk or will not.
    func keep(_ bytes: [UInt8], _ digest: Digest, of shard: ShardID, on node: NodeID) async -> Ballot.Vote {
        let gate = self.peer(node).sending
        await gate.acquire(bytes.count)
        defer { gate.release(bytes.count) }
        for _ in 0..<self.settings.attemptsMax {
            guard !self.isResting(node) else { return .failed }
            do {
                let kept = try await self.call(node) { try await $0.keepChunk(ChunkParcel(shard: shard, bytes: bytes)) }
                return kept == digest ? .kept : .failed
            } catch CallError.overloaded {
                // Snapshots fill the connection: certainly not carried out, and soon there is room.
                try? await Task.sleep(for: .milliseconds(50))
            } catch {
                return ChunkFault(thrown: error) == .diskFull ? .full : .failed
            }
        }
        return .failed
    }

    func fetch(_ chunk: FileChunk, of shard: ShardID, from node: NodeID) async -> Finding {
        let gate = self.peer(node).fetching
        await gate.acquire(FileChunk.bytesMax)
        defer { gate.release(FileChunk.bytesMax) }
        do {
            let found = try await self.call(node) {
                try await $0.fetchChunk(ChunkName(shard: shard, digest: chunk.digest))
            }
            return found.bytes.map { .bytes($0) } ?? .missing
        } catch {
            return .silent
        }
    }

    /// Which of the chunks the node has; nil when it does not say.
    func have(_ chunks: [FileChunk], of shard: ShardID, at node: NodeID) async -> [Bool]? {
        do {
            let answers = try await self.call(node) { try await $0.hasChunks(ChunkList(shard: shard, chunks: chunks)) }
            return answers.has.count == chunks.count ? answers.has : nil
        } catch {
            return nil
        }
    }

    func isResting(_ node: NodeID) -> Bool {
        self.peers.withLock { $0[node]?.restsUntil.map { $0 > .now } ?? false }
    }

    private func peer(_ node: NodeID) -> Peer {
        self.peers.withLock { peers in
            if let known = peers[node] { return known }
            let peer = Peer()
            peers[node] = peer
            return peer
        }
    }

    private func call<Answer>(
        _ node: NodeID, _ method: (PersistenceActor) async throws -> Answer
    ) async throws -> Answer {
        do {
            let actor = try PersistenceActor.of(node, in: self.system)
            return try await CallOptions.$timeout.withValue(self.settings.callTimeout) { try await method(actor) }
        } catch CallError.deadlineExceeded {
            self.peers.withLock { $0[node]?.restsUntil = .now + self.settings.rest }
            throw CallError.deadlineExceeded
        }
    }
}
