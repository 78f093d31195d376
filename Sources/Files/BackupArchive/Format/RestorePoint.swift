import ClusterModel

/// A consistent state of all shards.
package struct RestorePoint: Hashable, Sendable {
    package private(set) var time: Timestamp
    /// Names the points since the last gap.
    package let rangeStart: Timestamp
    /// Every shard of the cluster including the directory, in ascending order.
    package let shards: [ShardPoint]
    /// What the writer's clock showed, if that was wrong. `time` is then an estimate.
    package private(set) var clockTime: Timestamp?

    var name: PointName { PointName(time: self.clockTime ?? self.time, rangeStart: self.rangeStart) }

    init(time: Timestamp, rangeStart: Timestamp, shards: [ShardPoint]) {
        self.time = time
        self.rangeStart = rangeStart
        self.shards = shards
    }

    func dated(_ time: Timestamp) -> RestorePoint {
        var point = self
        if time != self.time { (point.time, point.clockTime) = (time, self.time) }
        return point
    }

    package subscript(shard: ShardID) -> ShardPoint? { self.shards.first { $0.shard == shard } }
}

/// One shard's part of a point: the chain's base, and its entries through `index`.
package struct ShardPoint: Hashable, Sendable {
    package let chain: Chain
    package let index: LogIndex
    /// The state machine's hash at `index`.
    package let stateHash: UInt64
    /// Chunks of settled files that the cluster could not provide. Their files are missing, and the point is good.
    package let absentChunks: [Digest]

    package var shard: ShardID { self.chain.shard }

    package init(chain: Chain, index: LogIndex, stateHash: UInt64, absentChunks: [Digest] = []) {
        self.chain = chain
        self.index = index
        self.stateHash = stateHash
        self.absentChunks = absentChunks
    }
}

/// The first and last of a series of points without a gap.
package struct PointRange: Hashable, Sendable {
    package let from: Timestamp
    package let to: Timestamp
    package let count: Int
}

extension RestorePoint: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.time)
        writer.write(self.rangeStart)
        writer.write(self.shards)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(time: try reader.read(), rangeStart: try reader.read(), shards: try reader.readArray(bytesEach: 32))
    }
}

extension ShardPoint: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.chain)
        writer.writeVariable(self.index.rawValue)
        writer.write(self.stateHash)
        writer.write(self.absentChunks)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            chain: try reader.read(), index: LogIndex(try reader.readVariable()), stateHash: try reader.read(),
            absentChunks: try reader.readArray(bytesEach: 32))
        guard self.chain.contains(self.index) else { throw .invalid("ShardPoint.index") }
    }
}
