import ChatModel
import ClusterModel

/// Decides a name that stayed reserved: finds the user, or leaves a tombstone that a late `createUser` meets.
package struct AbortUser: UserCommand {
    package static let kind = CommandKind.abortUser

    package let user: UserID

    package init(_ user: UserID) {
        self.user = user
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.abort(self.user, &effects)
    }
}
