import ChatModel
import ClusterModel

extension FileKeeper {
    /// A node that is away for longer compares its disk when it is back.
    private static let missedMax: Duration = .seconds(600)

    /// Brings other nodes the chunks that they missed. One that does not answer is asked again with the next look.
    func deliverMissed() async throws(CancellationError) {
        for (keeper, missed) in self.store.missed.takeAll() {
            var delivered = 0
            for entry in missed {
                guard try await self.deliver(entry, to: keeper) else { break }
                delivered += 1
            }
            self.store.missed.add(missed.dropFirst(delivered), of: keeper)
        }
    }

    /// - Returns: false when the node does not take it now.
    private func deliver(_ missed: MissedChunk, to keeper: NodeID) async throws(CancellationError) -> Bool {
        let keepers = await self.catalogue.keepers(of: missed.shard)
        guard .now - missed.at < Self.missedMax, keepers.contains(keeper) else { return true }
        if keeper != self.store.node {
            guard !self.store.peers.isResting(keeper),
                let has = await self.store.peers.have([missed.chunk], of: missed.shard, at: keeper)
            else { return false }
            // It was only slow to say so.
            if has == [true] { return true }
        }
        try await self.pace.take(Int(missed.chunk.size))
        var found = await self.store.read(missed.chunk, of: missed.shard)
        if found == nil { found = await self.store.fetch(missed.chunk, of: missed.shard, from: keepers) }
        // Without a copy that could be read nobody can deliver it.
        guard let bytes = found else { return true }
        return await self.store.keep(bytes, missed.chunk.digest, of: missed.shard, on: keeper) == .kept
    }
}
