import ChatModel
import ClusterModel

/// A known node runs: says which process, and which versions it supports. A dead one joins again.
package struct StartNode: DirectoryCommand {
    package static let kind = CommandKind.startNode
    package static var awaitsEffects: Bool { false }

    package let start: NodeStart

    package init(_ start: NodeStart) {
        self.start = start
    }

    package var isWellFormed: Bool {
        self.start.clientAddress.fits(0...FormLimits.clientAddressBytesMax)
            && self.start.address.host.fits(1...FormLimits.nodeNameBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.start)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.start = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.start(self.start, &effects)
    }
}
