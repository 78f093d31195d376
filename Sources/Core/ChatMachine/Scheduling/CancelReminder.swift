import ChatModel
import ClusterModel

package struct CancelReminder: UserCommand {
    package static let kind = CommandKind.cancelReminder

    package let user: UserID
    package let reminder: ReminderID

    package init(_ user: UserID, _ reminder: ReminderID) {
        self.user = user
        self.reminder = reminder
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.reminder)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.reminder = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.cancelReminder(self.user, self.reminder, &effects)
    }
}
