import ClusterModel
import Raft

/// What the node that runs a recovery asks of each survivor, itself included.
struct RecoveryCall: Sendable {
    enum Step: Sendable {
        /// Changes nothing. The survivor also tries to reach these nodes.
        case survey(lost: [NodeID])
        case ban([NodeID])
        case force([ShardID])
        case recreate([Life])
        /// These groups have a leader again: delete older replicas, and reset the sockets once for each incarnation.
        case resume([Life])
        case end
    }

    struct Life: Sendable {
        let shard: ShardID
        let incarnation: GroupIncarnation
    }

    /// A survivor obeys one run at a time. Zero only looks, and does not count as a run.
    let run: UInt64
    let step: Step
}

/// A survivor's state after a step.
struct Survey: Sendable {
    /// Another run holds this node, so the step was not taken.
    var isBusy = false
    var replicas: [ReplicaReport] = []
    /// Shards whose only voter is this node, and which it does not serve because of damage.
    var refused: [ShardID] = []
    /// The nodes that its directory has not removed. Empty while it copies the directory.
    var members: [NodeID] = []
    /// The lost nodes that have answered it.
    var answering: [NodeID] = []
    /// From its directory, which may be newer than that of the node that asks.
    var deaths: [Death] = []
    /// The groups that a run has announced to it lately.
    var resumed: [RecoveryCall.Life] = []

    /// When a node was last marked dead.
    struct Death: Sendable {
        let node: NodeID
        let at: Timestamp
    }
}

extension Survey.Death: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
        writer.write(self.at)
    }

    init(from reader: inout ByteReader) throws(WireError) { self.init(node: try reader.read(), at: try reader.read()) }
}

/// The argument of a call that takes none.
struct NoArgument: Wire {
    init() {}
    func encode(into writer: inout ByteWriter) {}
    init(from reader: inout ByteReader) throws(WireError) {}
}

extension RecoveryCall: Wire {
    func encode(into writer: inout ByteWriter) {
        func write(_ kind: UInt16, _ values: [some Wire]) {
            writer.write(tag: kind)
            writer.write(values)
        }
        writer.write(self.run)
        switch self.step {
        case .survey(let lost): write(1, lost)
        case .ban(let nodes): write(2, nodes)
        case .force(let shards): write(3, shards)
        case .recreate(let lives): write(4, lives)
        case .resume(let lives): write(5, lives)
        case .end: writer.write(tag: 6)
        }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.run = try reader.read()
        switch try reader.readTag() {
        case 1: self.step = .survey(lost: try reader.readArray(bytesEach: 16))
        case 2: self.step = .ban(try reader.readArray(bytesEach: 16))
        case 3: self.step = .force(try reader.readArray(bytesEach: 2))
        case 4: self.step = .recreate(try reader.readArray(bytesEach: 3))
        case 5: self.step = .resume(try reader.readArray(bytesEach: 3))
        case 6: self.step = .end
        case let other: throw .unknownKind(UInt64(other), of: "recovery step")
        }
    }
}

extension RecoveryCall.Life: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.incarnation)
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), incarnation: try reader.read())
    }
}

extension Survey: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.isBusy)
        writer.write(self.replicas)
        writer.write(self.refused)
        writer.write(self.members)
        writer.write(self.answering)
        writer.write(self.deaths)
        writer.write(self.resumed)
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            isBusy: try reader.read(), replicas: try reader.readArray(bytesEach: 20),
            refused: try reader.readArray(bytesEach: 2), members: try reader.readArray(bytesEach: 16),
            answering: try reader.readArray(bytesEach: 16), deaths: try reader.readArray(bytesEach: 17),
            resumed: try reader.readArray(bytesEach: 3))
    }
}
