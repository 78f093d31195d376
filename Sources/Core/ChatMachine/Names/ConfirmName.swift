import ChatModel
import ClusterModel

/// The owner exists. A channel's own shard says so by `ShardEffect.keepName`, in the order of its names.
package struct ConfirmName: DirectoryCommand {
    package static let kind = CommandKind.confirmName
    package static var awaitsEffects: Bool { false }

    package let name: UniqueName
    package let owner: NameOwner

    package init(_ name: UniqueName, _ owner: NameOwner) {
        self.name = name
        self.owner = owner
    }

    package var isWellFormed: Bool {
        self.name.name.fits(1...FormLimits.nameBytesMax) && self.name.kind == self.owner.nameKind
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.owner)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.name = try reader.read()
        self.owner = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.confirm(self.name, self.owner, &effects)
    }
}
