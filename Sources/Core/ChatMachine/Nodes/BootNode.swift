import ChatModel
import ClusterModel

/// A known node has started again.
package struct BootNode: DirectoryCommand {
    package static let kind = CommandKind.bootNode
    package static var awaitsEffects: Bool { false }

    package let node: NodeID
    package let boot: BootCounter
    package let address: PeerAddress
    package let clientAddress: String

    package init(_ node: NodeID, boot: BootCounter, address: PeerAddress, clientAddress: String) {
        self.node = node
        self.boot = boot
        self.address = address
        self.clientAddress = clientAddress
    }

    package var isWellFormed: Bool {
        self.clientAddress.fits(0...FormLimits.clientAddressBytesMax)
            && self.address.host.fits(1...FormLimits.nodeNameBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
        writer.write(self.boot)
        writer.write(self.address)
        writer.write(self.clientAddress)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.node = try reader.read()
        self.boot = try reader.read()
        self.address = try reader.read()
        self.clientAddress = try reader.read(String.self, max: 300)
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.boot(self.node, self.boot, self.address, self.clientAddress, &effects)
    }
}
