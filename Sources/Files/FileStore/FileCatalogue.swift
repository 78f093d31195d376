import ChatModel
import ChatService
import ClusterModel

/// What a node knows of the shards whose files it may keep. Thread-safe.
package protocol FileCatalogue: Sendable {
    /// The shards whose chunks this node is to keep, each with all nodes that are.
    func shardsKept() async -> [ShardID: [NodeID]]

    /// The nodes that are to keep a shard's chunks, this one among them where it is one; none while nobody knows.
    func keepers(of shard: ShardID) async -> [NodeID]

    /// What the files of a shard name, in the order of their ids; empty behind the last.
    ///
    /// - Parameter consistency: `.local` asks this node's replica, which may be behind.
    func files(
        of shard: ShardID, after: FileID?, consistency: Consistency
    ) async throws(ServiceError) -> [KeptFile]
}
