import ChatModel
import ClusterModel

package struct SetNodeState: DirectoryCommand {
    package static let kind = CommandKind.setNodeState
    package static var awaitsEffects: Bool { false }

    package let node: NodeID
    package let state: NodeState

    package init(_ node: NodeID, _ state: NodeState) {
        self.node = node
        self.state = state
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
        writer.write(self.state)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.node = try reader.read()
        self.state = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.set(self.node, self.state, &effects)
    }
}
