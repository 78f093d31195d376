import ClusterModel

/// A consistent state of all shards, or in a partial point of all but the `stopped` ones.
package struct RestorePoint: Hashable, Sendable {
    package private(set) var time: Timestamp
    /// Names the points since the last gap.
    package let rangeStart: Timestamp
    /// In ascending order, so the directory is first. A stopped shard has its last archived state, if there is one.
    package let shards: [ShardPoint]
    /// The shards that could not be copied, in ascending order. The directory is never among them.
    package let stopped: [StoppedShard]
    /// What the writer's clock showed, if that was wrong. `time` is then an estimate.
    package private(set) var clockTime: Timestamp?

    package var isPartial: Bool { !self.stopped.isEmpty }

    var name: PointName {
        PointName(time: self.clockTime ?? self.time, rangeStart: self.rangeStart, isPartial: self.isPartial)
    }

    /// Including the directory. nil unless the point accounts for every shard once, and has the directory's own state.
    package var shardCount: Int? { Self.shardCount(of: self.shards, stopped: self.stopped) }

    static func shardCount(of shards: [ShardPoint], stopped: [StoppedShard]) -> Int? {
        let all: [ShardID] = (shards.map(\.shard) + stopped.filter { $0.stateTime == nil }.map(\.shard)).sorted()
        guard shards.first?.shard == .directory, all.indices.allSatisfy({ Int(all[$0].rawValue) == $0 }),
            stopped.allSatisfy({ $0.shard != .directory && Int($0.shard.rawValue) < all.count })
        else { return nil }
        return all.count
    }

    init(time: Timestamp, rangeStart: Timestamp, shards: [ShardPoint], stopped: [StoppedShard]) {
        self.time = time
        self.rangeStart = rangeStart
        self.shards = shards
        self.stopped = stopped
    }

    func dated(_ time: Timestamp) -> RestorePoint {
        var point = self
        if time != self.time { (point.time, point.clockTime) = (time, self.time) }
        return point
    }

    package subscript(shard: ShardID) -> ShardPoint? { self.shards.first { $0.shard == shard } }

    /// The time of the point that the shard's state is from. nil if this point has no state of it.
    package func stateTime(of shard: ShardID) -> Timestamp? {
        guard let stopped = self.stopped.first(where: { $0.shard == shard }) else { return self.time }
        return stopped.stateTime
    }
}

/// A shard that a partial point could not copy.
package struct StoppedShard: Hashable, Sendable {
    package let shard: ShardID
    /// The time of the last point that copied it. nil if there is none, and the point has no state of the shard.
    package let stateTime: Timestamp?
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
    package var isPartial: Bool = false
}

extension RestorePoint: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.time)
        writer.write(self.rangeStart)
        writer.write(self.shards)
        if self.isPartial { writer.write(self.stopped) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let time: Timestamp = try reader.read()
        let rangeStart: Timestamp = try reader.read()
        let shards: [ShardPoint] = try reader.readArray(bytesEach: 32)
        var stopped: [StoppedShard] = []
        if !reader.isAtEnd { stopped = try reader.readArray(bytesEach: 3) }
        self.init(time: time, rangeStart: rangeStart, shards: shards, stopped: stopped)
    }
}

extension StoppedShard: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.stateTime)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), stateTime: try reader.readOptional())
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
