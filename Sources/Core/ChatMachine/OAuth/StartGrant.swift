import ChatModel
import ClusterModel

/// Redeems an authorization code. A repeat within ten seconds gets the same session, and a later one ends it.
///
/// `.sessionEnded` if the code is spent or has expired, or if the session that agreed has ended.
package struct StartGrant: UserCommand {
    package static let kind = CommandKind.startGrant
    package static var result: ResultCase<SessionRecord> { .session }
    package static var introducedIn: FeatureVersion { .fifth }

    package let grant: OAuthGrant
    package let agreedIn: SessionID
    /// When the code expires.
    package let deadline: Timestamp

    package init(_ grant: OAuthGrant, agreedIn: SessionID, until deadline: Timestamp) {
        self.grant = grant
        self.agreedIn = agreedIn
        self.deadline = deadline
    }

    package var user: UserID { self.grant.user }
    package var isWellFormed: Bool { self.grant.isWellFormed && !self.agreedIn.isOfGrant }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.grant)
        writer.write(self.agreedIn)
        writer.write(self.deadline)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), agreedIn: try reader.read(), until: try reader.read())
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> SessionRecord
    {
        try machine.startGrant(self, &effects)
    }
}
