import ChatModel
import ClusterModel

/// A registered node has caught up with the directory and takes replicas from now on.
package struct ActivateNode: DirectoryCommand {
    package static let kind = CommandKind.activateNode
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
        try machine.activate(self.node, &effects)
    }
}
