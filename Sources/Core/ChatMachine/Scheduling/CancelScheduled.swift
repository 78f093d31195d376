import ChatModel
import ClusterModel

package struct CancelScheduled: UserCommand {
    package static let kind = CommandKind.cancelScheduled

    package let user: UserID
    package let scheduled: ScheduledID

    package init(_ user: UserID, _ scheduled: ScheduledID) {
        self.user = user
        self.scheduled = scheduled
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.scheduled)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.scheduled = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.cancelScheduled(self.user, self.scheduled, &effects)
    }
}
