import ChatModel
import ClusterModel

package struct RemoveEmoji: DirectoryCommand {
    package static let kind = CommandKind.removeEmoji

    package let name: String
    package let actor: Principal

    package init(name: String, by actor: Principal) {
        self.name = name
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.name.fits(1...FormLimits.emojiBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.name = try reader.read(String.self, max: WireLimits.name)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.removeEmoji(self.name, self.actor, &effects)
    }
}
