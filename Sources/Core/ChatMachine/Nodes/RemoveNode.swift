import ChatModel
import ClusterModel

/// An operator, or the end of a drain: gone for ever.
package struct RemoveNode: DirectoryCommand {
    package static let kind = CommandKind.removeNode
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
        try machine.remove(self.node, &effects)
    }
}
