import ChatModel
import ClusterModel

/// Replaces or deletes a message of `PostForMember`, after a member has used one of its controls.
package struct ChangeForMember: MessageCommand {
    package static let kind = CommandKind.changeForMember
    package static var result: ResultCase<MessageView> { .view }
    package static var introducedIn: FeatureVersion { .fifth }

    package let message: MessageID
    package let bot: UserID
    package let member: UserID
    /// As in `ReplaceMessage`; nil deletes the message.
    package let edit: EditMessage?

    package init(_ edit: EditMessage, for member: UserID) {
        self.message = edit.message
        self.bot = edit.actor.user
        self.member = member
        self.edit = edit
    }

    package init(deleting message: MessageID, of bot: UserID, for member: UserID) {
        self.message = message
        self.bot = bot
        self.member = member
        self.edit = nil
    }

    package var isWellFormed: Bool { self.edit?.isWellFormed ?? true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.member)
        writer.write(self.edit != nil)
        if let edit = self.edit { return edit.encode(into: &writer) }
        writer.write(self.message)
        writer.write(self.bot)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let member: UserID = try reader.read()
        let isEdit: Bool = try reader.read()
        if isEdit {
            self.init(try EditMessage(from: &reader), for: member)
        } else {
            self.init(deleting: try reader.read(), of: try reader.read(), for: member)
        }
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> MessageView {
        try machine.changeForMember(self, &effects)
    }
}
