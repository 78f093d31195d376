import ChatModel
import ClusterModel

/// These numbers, and all up to and with `through`.
package struct ReadNotifications: UserCommand {
    package static let kind = CommandKind.readNotifications
    package static var result: ResultCase<UInt32> { .notificationsRead }

    package let user: UserID
    package let numbers: [UInt64]
    package let through: UInt64?

    package init(_ user: UserID, _ numbers: [UInt64], through: UInt64?) {
        self.user = user
        self.numbers = numbers
        self.through = through
    }

    package var isWellFormed: Bool {
        self.numbers.count <= FormLimits.notificationsReadMax
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(numbers: self.numbers)
        writer.write(number: self.through)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.numbers = try reader.readNumbers()
        self.through = try reader.readOptionalNumber()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> UInt32 {
        try machine.readNotifications(self.user, self.numbers, self.through, &effects)
    }
}
