import ChatModel
import ClusterModel

/// Do not disturb or offline until a time; online takes the choice back.
package struct ChoosePresence: UserCommand {
    package static let kind = CommandKind.choosePresence

    package let user: UserID
    package let choice: PresenceChoice

    package init(_ user: UserID, _ choice: PresenceChoice) {
        self.user = user
        self.choice = choice
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.choice)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.choice = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.choosePresence(self.user, self.choice, &effects)
    }
}
