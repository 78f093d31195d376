import ChatService
import ClusterModel
import Replication

/// What one node tells another for the cluster's status.
package struct NodeSurvey: Sendable {
    package struct Replica: Sendable {
        /// The group as this replica sees it, whether it leads or not.
        let group: GroupStatus
        let fileBytes: UInt64
        let canTakeOver: Bool
    }

    let replicas: [Replica]
    /// The nodes that it has a connection to.
    let peers: [NodeID]
    let keys: NodeKeys
    let storage: NodeStorage
    /// Sent only from data version 6 on, because older nodes cannot decode it.
    var slowShards: [ShardID] = []
    /// Those whose search index is too far behind to be searched. Also sent only from data version 6 on.
    var unindexedShards: [ShardID] = []
    /// Sent only if all nodes support data version 7.
    var health: NodeHealth?
}

extension NodeSurvey: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.replicas)
        writer.write(self.peers)
        writer.write(self.keys)
        writer.write(self.storage)
        let continues = !self.unindexedShards.isEmpty || self.health != nil
        if !self.slowShards.isEmpty || continues { writer.write(self.slowShards) }
        if continues { writer.write(self.unindexedShards) }
        self.health?.encode(into: &writer)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            replicas: try reader.readArray(bytesEach: 6), peers: try reader.readArray(bytesEach: 16),
            keys: try reader.read(), storage: try reader.read())
        if !reader.isAtEnd { self.slowShards = try reader.readArray(bytesEach: 2) }
        if !reader.isAtEnd { self.unindexedShards = try reader.readArray(bytesEach: 2) }
        if !reader.isAtEnd { self.health = try NodeHealth(from: &reader) }
    }
}

extension NodeSurvey.Replica: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.group)
        writer.writeVariable(self.fileBytes)
        writer.write(self.canTakeOver)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            group: try reader.read(), fileBytes: try reader.readVariable(), canTakeOver: try reader.read(Bool.self))
    }
}
