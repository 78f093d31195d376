import ChatModel
import ClusterModel

/// Gossip has given it up for long enough. Refused by the brakes, which stand in the log.
package struct BuryNode: DirectoryCommand {
    package static let kind = CommandKind.buryNode
    package static var awaitsEffects: Bool { false }

    package let node: NodeID

    package init(_ node: NodeID) {
        self.node = node
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.node = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.bury(self.node, &effects)
    }
}
