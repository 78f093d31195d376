import ClusterModel

extension ClusterArchive {
    private static let chunkListCountMax = 1 << 16

    func listChunks(_ ids: [ChunkID], for chain: ChainID, shard: ShardID) async throws {
        for start in stride(from: 0, to: ids.count, by: Self.chunkListCountMax) {
            let list = Array(ids[start...].prefix(Self.chunkListCountMax))
            try await self.put(ObjectList(list), at: self.names.newChunkList(of: chain, shard: shard))
        }
    }

    /// The chunks in these lists.
    func chunks(inLists names: [String]) async throws -> Set<ChunkID> {
        let names = names.filter { ObjectRole($0) != nil }
        var chunks: Set<ChunkID> = []
        for start in stride(from: 0, to: names.count, by: 32) {
            let batch = try await names[start...].prefix(32).concurrentMap {
                try await self.value(ObjectList<ChunkID>.self, at: $0)
            }
            for list in batch { chunks.formUnion(list.elements) }
        }
        return chunks
    }

    func storedChunks(of shard: ShardID) async throws -> Set<ChunkID> {
        Set(try await self.store.names(self.names.chunks(shard)).compactMap { ChunkID($0) })
    }

    /// What the damaged list held is unknown, so its chain keeps every chunk that the shard has now.
    func replaceChunkList(_ name: String, of chain: ChainID, shard: ShardID) async throws {
        let stored = Array(try await self.storedChunks(of: shard))
        try await self.listChunks(Array(stored.dropFirst(Self.chunkListCountMax)), for: chain, shard: shard)
        try await self.put(ObjectList(Array(stored.prefix(Self.chunkListCountMax))), at: name)
    }
}
