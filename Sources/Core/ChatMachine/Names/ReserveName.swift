import ChatModel
import ClusterModel

/// First of the three steps of creating a user or channel. The same owner again is granted again.
package struct ReserveName: DirectoryCommand {
    package static let kind = CommandKind.reserveName
    package static var result: ResultCase<Role?> { .reservedName }
    package static var awaitsEffects: Bool { false }

    package let name: UniqueName
    package let owner: NameOwner
    package let listed: Bool

    package init(_ name: UniqueName, _ owner: NameOwner, listed: Bool) {
        self.name = name
        self.owner = owner
        self.listed = listed
    }

    package var isWellFormed: Bool {
        self.name.name.fits(1...FormLimits.nameBytesMax) && self.name.kind == self.owner.nameKind
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.owner)
        writer.write(self.listed)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.name = try reader.read()
        self.owner = try reader.read()
        self.listed = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Role? {
        try machine.reserve(self.name, self.owner, self.listed, &effects)
    }
}
