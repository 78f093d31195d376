import ChatModel
import ClusterModel

/// An administrator erases a person. A repeat changes nothing, unless it is the first to delete the messages.
///
/// `.onHold` if a hold names the person, `.conflict` for the last administrator, and `.forbidden` for a bot.
package struct ErasePerson: DirectoryCommand {
    package static let kind = CommandKind.erasePerson
    package static var introducedIn: FeatureVersion { .fifth }

    package let user: UserID
    package let messages: ErasedMessages
    package let actor: Principal

    package init(_ user: UserID, messages: ErasedMessages, by actor: Principal) {
        self.user = user
        self.messages = messages
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.messages)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), messages: try reader.read(), by: try reader.read())
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.eraseAccount(self, &effects)
    }
}
