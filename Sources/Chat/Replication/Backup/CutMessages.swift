// What the coordinator of a cut and the nodes say to each other. Other releases read it: never change a layout.

import ClusterModel
import Raft

/// One step of a cut. Each is answered with a `CutReport`.
package enum CutRequest: Hashable, Sendable {
    /// Report, and change nothing. Leaders name their commit index.
    case survey
    /// Queue new proposals until the release, or for at most this long. Leaders name their last index.
    case hold(round: UInt64, milliseconds: UInt32)
    /// Resume. Leaders that have committed nothing beyond the index they named report it again, with its state hash.
    case release(round: UInt64)
}

extension CutRequest: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .survey: writer.write(tag: 1)
        case .hold(let round, let milliseconds):
            writer.write(tag: 2)
            writer.write(round)
            writer.write(milliseconds)
        case .release(let round):
            writer.write(tag: 3)
            writer.write(round)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .survey
        case 2: self = .hold(round: try reader.read(), milliseconds: try reader.read())
        case 3: self = .release(round: try reader.read())
        case let kind: throw .unknownKind(UInt64(kind), of: "cut request")
        }
    }
}

/// A node's replicas at the moment that a `CutRequest` arrived.
package struct CutReport: Hashable, Sendable {
    /// The term of a replica. A majority in the leader's term shows that no later leader existed before.
    struct Vote: Hashable, Sendable {
        let shard: ShardID
        let voucher: ReadVoucher
    }

    struct Leader: Hashable, Sendable {
        let shard: ShardID
        let term: Term
        let configuration: Configuration
        let index: LogIndex
        /// At `index`. Nil until that entry is applied.
        var stateHash: UInt64?

        var position: BackupPosition { BackupPosition(index: self.index, incarnation: self.configuration.incarnation) }
    }

    var votes: [Vote] = []
    var leaders: [Leader] = []
}

extension CutReport: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.votes)
        writer.write(self.leaders)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(votes: try reader.readArray(bytesEach: 4), leaders: try reader.readArray(bytesEach: 4))
    }
}

extension CutReport.Vote: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.voucher)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), voucher: try reader.read())
    }
}

extension CutReport.Leader: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.term)
        writer.write(self.configuration)
        writer.write(self.index)
        writer.write(self.stateHash != nil)
        if let stateHash = self.stateHash { writer.write(stateHash) }
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            shard: try reader.read(), term: try reader.read(), configuration: try reader.read(),
            index: try reader.read(), stateHash: try reader.read(Bool.self) ? try reader.read(UInt64.self) : nil)
    }
}
