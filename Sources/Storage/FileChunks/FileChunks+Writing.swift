// What runs on the thread that writes and removes.

import ClusterModel
import Failpoints
import Logging
import Synchronization
import ThreadPools

extension FileChunks {
    /// Chunks that are written together: their syncs cost little more than one.
    private static let batchMax = 32
    private static let countedAtOnce: Int = 1_000

    /// Writes all before it waits for any: the file system then commits them together.
    func writeArrivals() {
        let (batch, hasMore) = self.state.withLock { state in
            let batch = Array(state.arrivals.prefix(Self.batchMax))
            state.arrivals.removeFirst(batch.count)
            return (batch, !state.arrivals.isEmpty)
        }
        var results: [Result<Digest, ChunkError>] = []
        let drafts = batch.enumerated().map { number, arrival in
            Result { () throws(ChunkError) in try self.folder.write(arrival.bytes, as: number) }
        }
        let synced = drafts.map { draft in
            draft.flatMap { draft in
                Result { () throws(ChunkError) in
                    do throws(ChunkError) {
                        try self.folder.sync(draft)
                    } catch {
                        self.folder.discard(draft)
                        throw error
                    }
                    return draft
                }
            }
        }
        Failpoints.hit(.filesChunkWritten)
        var folders: Set<String> = []
        var added: [Arrival] = []
        for (arrival, draft) in zip(batch, synced) {
            results.append(
                draft.flatMap { draft in
                    Result { () throws(ChunkError) in
                        let old = try self.folder.adopt(draft, as: arrival.digest, of: arrival.shard)
                        self.tell(arrival.digest, of: arrival.shard) {
                            $0.add(bytes: arrival.bytes.count, insteadOf: old)
                        }
                        if old != nil { self.state.withLock { $0.rewritten.note(arrival.digest, at: .now) } }
                        if old == nil { added.append(arrival) }
                        folders.insert(self.folder.folder(of: arrival.shard, arrival.digest.part))
                        return arrival.digest
                    }
                })
        }
        var failed: ChunkError?
        for folder in folders {
            do throws(ChunkError) { try ChunkFolder.syncFolder(folder) } catch { failed = error }
        }
        if failed != nil { for arrival in added { self.withdraw(arrival) } }
        Failpoints.hit(.filesChunkRenamed)
        for (arrival, result) in zip(batch, results) { arrival.complete(failed.map { .failure($0) } ?? result) }
        if hasMore, !self.writer.submit({ self.writeArrivals() }) { self.refuseArrivals() }
    }

    /// A chunk whose name may not be durable must not count as a copy. The next comparison fetches it again.
    private func withdraw(_ arrival: Arrival) {
        do throws(ChunkError) {
            guard let size = try self.folder.remove(arrival.digest, of: arrival.shard, writtenBefore: nil) else {
                return
            }
            self.tell(arrival.digest, of: arrival.shard) { $0.remove(bytes: size) }
        } catch {
            self.logger.error(
                "Cannot remove a file chunk after a failed sync",
                metadata: ["shard": "\(arrival.shard)", "error": "\(error)"])
        }
    }

    func refuseArrivals() {
        let arrivals = self.state.withLock { state in
            defer { state.arrivals = [] }
            return state.arrivals
        }
        for arrival in arrivals { arrival.complete(.failure(.stopped)) }
    }

    func setAside(_ digest: Digest, of shard: ShardID) {
        do throws(ChunkError) {
            guard let size = try self.folder.setAside(digest, of: shard) else { return }
            self.tell(digest, of: shard) { $0.remove(bytes: size) }
            self.state.withLock { $0.tally.rotten += 1 }
            self.logger.warning(
                "Corrupt file chunk found on disk", metadata: ["shard": "\(shard)", "chunk": "\(digest)"])
        } catch {
            self.logger.error(
                "Cannot quarantine a corrupt chunk", metadata: ["shard": "\(shard)", "error": "\(error)"])
        }
    }

    /// Changes the tally, unless the count of the start has yet to reach this chunk.
    func tell(_ digest: Digest, of shard: ShardID, _ change: (inout ChunkTally) -> Void) {
        self.state.withLock { state in
            if state.uncounted[shard].map({ digest.part < $0 }) ?? true { change(&state.tally) }
        }
    }

    /// Counts the chunks that were there at the start. Millions take minutes, so uploads go on between the steps.
    func continueCounting() {
        _ = self.writer.submit { if self.countSome(atLeast: Self.countedAtOnce) { self.continueCounting() } }
    }

    /// - Returns: false when everything is counted.
    func countSome(atLeast count: Int) -> Bool {
        var counted: Int = 0
        while counted < count {
            guard let (shard, part) = self.state.withLock({ $0.uncounted.first }) else { return false }
            var found: [HeldChunk] = []
            do throws(ChunkError) {
                found = try self.folder.chunks(of: shard, part)
            } catch {
                self.logger.warning(
                    "Cannot read a chunk directory", metadata: ["shard": "\(shard)", "error": "\(error)"])
            }
            self.state.withLock { [found] state in
                state.uncounted[shard] = part == .max ? nil : part + 1
                for chunk in found { state.tally.add(bytes: chunk.size, insteadOf: nil) }
            }
            counted += found.count
        }
        return true
    }
}
