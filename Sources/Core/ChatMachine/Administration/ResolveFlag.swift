import ChatModel
import ClusterModel

/// A moderator closes a flag; the first resolution stays.
package struct ResolveFlag: DirectoryCommand {
    package static let kind = CommandKind.resolveFlag
    package static var result: ResultCase<FlagRecord> { .flag }

    package let flag: FlagID
    package let action: FlagAction
    package let note: String
    package let actor: Principal

    package init(_ flag: FlagID, _ action: FlagAction, note: String, by actor: Principal) {
        self.flag = flag
        self.action = action
        self.note = note
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.note.fits(0...FormLimits.noteBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.flag)
        writer.write(self.action)
        writer.write(self.note)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.flag = try reader.read()
        self.action = try reader.read()
        self.note = try reader.read(String.self, max: WireLimits.text)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> FlagRecord {
        try machine.resolveFlag(self.flag, self.action, self.note, self.actor, &effects)
    }
}
