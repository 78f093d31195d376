import ChatModel
import ClusterModel

/// Rotates the refresh token of this generation.
package struct RotateSession: UserCommand {
    package static let kind = CommandKind.rotateSession
    package static var result: ResultCase<SessionRecord> { .session }
    package static var awaitsEffects: Bool { false }

    package let user: UserID
    package let session: SessionID
    package let generation: UInt64
    /// The hash of the request's idempotency key.
    package var key: UInt64?

    package static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.key, since: .sixth)]

    package init(_ user: UserID, _ session: SessionID, generation: UInt64) {
        self.user = user
        self.session = session
        self.generation = generation
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.session)
        writer.writeVariable(self.generation)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.session = try reader.read()
        self.generation = try reader.readVariable()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> SessionRecord
    {
        try machine.rotate(self.user, self.session, self.generation, key: self.key, &effects)
    }
}
