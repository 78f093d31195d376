import ChatMachine
import ClusterModel
import Raft

/// One heartbeat for all quiet groups of two nodes, in place of one for each.
///
///     cluster │ from node │ to node │ count │ (shard │ leader's id │ term │ incarnation │ index) … │ count │ shard …
///
/// From data version 5 on, the state hashes of the quiet groups follow, eight bytes each. From version 6 on, the
/// position of the sender's directory follows them.
package struct NodeHeartbeat: Sendable, Hashable {
    /// Foreign heartbeats are refused.
    package let cluster: ClusterID
    package let from: NodeID
    package let to: NodeID
    /// Groups that the sender leads, that the receiver is a member of, and in which nothing happens.
    package let quiet: [QuietGroup]
    /// Groups that the receiver calls quiet, and that are not so at the sender.
    package let disputed: [ShardID]
    /// Empty, or one for each quiet group: the leader's at the group's index, or zero if it has applied another one.
    package let stateHashes: [UInt64]
    /// Only if every quiet group has its hash.
    package let directory: DirectoryPosition?

    package init(
        cluster: ClusterID, from: NodeID, to: NodeID, quiet: [QuietGroup], disputed: [ShardID],
        stateHashes: [UInt64] = [], directory: DirectoryPosition? = nil
    ) {
        self.stateHashes = stateHashes
        self.directory = directory
        self.cluster = cluster
        self.from = from
        self.to = to
        self.quiet = quiet
        self.disputed = disputed
    }
}

package struct QuietGroup: Sendable, Hashable {
    package let shard: ShardID
    package let point: QuietPoint

    package init(shard: ShardID, point: QuietPoint) {
        self.shard = shard
        self.point = point
    }
}

extension NodeHeartbeat: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.cluster)
        writer.write(self.from)
        writer.write(self.to)
        writer.write(self.quiet)
        writer.write(self.disputed)
        for hash in self.stateHashes { writer.write(hash) }
        self.directory?.encode(into: &writer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        (self.cluster, self.from, self.to) = (try reader.read(), try reader.read(), try reader.read())
        self.quiet = try reader.readArray(bytesEach: 6)
        self.disputed = try reader.readArray(bytesEach: 2)
        var hashes: [UInt64] = []
        if !reader.isAtEnd { for _ in self.quiet { hashes.append(try reader.read()) } }
        self.stateHashes = hashes
        self.directory = reader.isAtEnd ? nil : try DirectoryPosition(from: &reader)
    }
}

extension QuietGroup: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.point.leader)
        writer.write(self.point.term)
        writer.write(self.point.incarnation)
        writer.write(self.point.index)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            shard: try reader.read(),
            point: QuietPoint(
                leader: try reader.read(), term: try reader.read(), incarnation: try reader.read(),
                index: try reader.read()))
    }
}
