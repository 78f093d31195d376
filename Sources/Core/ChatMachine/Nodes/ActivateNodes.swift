import ChatModel
import ClusterModel

/// Joining nodes that have caught up with the directory: all of them in one epoch.
package struct ActivateNodes: DirectoryCommand {
    package static let kind = CommandKind.activateNodes
    package static var awaitsEffects: Bool { false }

    package let nodes: [NodeID]

    package init(_ nodes: [NodeID]) {
        self.nodes = nodes
    }

    package var isWellFormed: Bool {
        self.nodes.count <= FormLimits.nodesMax
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.nodes)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.nodes = try reader.readArray(bytesEach: 16)
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.activate(self.nodes, &effects)
    }
}
