import ChatModel
import ClusterModel

/// An operator empties the node; when it holds nothing any more it is removed.
package struct DrainNode: DirectoryCommand {
    package static let kind = CommandKind.drainNode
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
        try machine.drain(self.node, &effects)
    }
}
