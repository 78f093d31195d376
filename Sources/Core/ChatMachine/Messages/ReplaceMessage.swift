import ChatModel
import ClusterModel

/// An edit that also sets the blocks, which travel in its snapshot. Blocks show a bot's current state, so the edit counts
/// even if the text is the same, and the workspace's edit window does not apply.
package struct ReplaceMessage: MessageCommand, KeyedCommand {
    package static let kind = CommandKind.replaceMessage
    package static var result: ResultCase<MessageView> { .view }
    package static var introducedIn: FeatureVersion { .fourth }

    private var edit: EditMessage

    package init(_ edit: EditMessage) { self.edit = edit }

    package var message: MessageID { self.edit.message }
    package var actor: Principal { self.edit.actor }
    package var key: IdempotencyKey? {
        get { self.edit.key }
        set { self.edit.key = newValue }
    }

    package var isWellFormed: Bool { self.edit.isWellFormed }

    package func encode(into writer: inout ByteWriter) { self.edit.encode(into: &writer) }
    package init(from reader: inout ByteReader) throws(WireError) { self.edit = try EditMessage(from: &reader) }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> MessageView {
        let edit = self.edit
        return try machine.editMessage(
            edit.message, edit.text, edit.mentions, edit.broadcast, edit.snapshot, edit.actor, edit.key,
            setsBlocks: true, &effects)
    }
}
