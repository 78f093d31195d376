import ChatModel
import ClusterModel

package struct RegisterNode: DirectoryCommand {
    package static let kind = CommandKind.registerNode
    package static var awaitsEffects: Bool { false }

    package let node: NodeRecord

    package init(_ node: NodeRecord) {
        self.node = node
    }

    package var isWellFormed: Bool {
        self.node.name.fits(0...FormLimits.nodeNameBytesMax)
            && self.node.clientAddress.fits(0...FormLimits.clientAddressBytesMax)
            && self.node.address.host.fits(1...FormLimits.nodeNameBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.node = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.register(self.node, &effects)
    }
}
