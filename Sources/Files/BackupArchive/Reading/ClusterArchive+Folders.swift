import ClusterModel

extension ClusterArchive {
    /// The start of the names of a shard's chunks, for measuring them in the store.
    package func chunkFolder(of shard: ShardID) -> String { self.names.chunks(shard) }
}
