import ChatModel
import ClusterModel

package struct CreateUser: UserCommand {
    package static let kind = CommandKind.createUser
    package static var result: ResultCase<UserRecord> { .user }

    package let record: UserRecord

    package init(_ record: UserRecord) {
        self.record = record
    }

    package var user: UserID { self.record.id }

    package var isWellFormed: Bool {
        self.record.username.fits(1...FormLimits.nameBytesMax)
            && self.record.displayName.fits(0...FormLimits.displayNameBytesMax)
            && (self.record.email ?? "").fits(0...FormLimits.emailBytesMax)
            && self.record.passwordHash.fits(0...FormLimits.passwordHashBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.record)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.record = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> UserRecord {
        try machine.create(self.record, &effects)
    }
}
