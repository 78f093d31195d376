import ChatModel
import ClusterModel

/// The invite, if someone could sign up with it now. Otherwise the refusal that a sign-up would get.
///
/// Nodes know this query from data version 4.
package struct CheckInvite: DirectoryQuery {
    package static let kind = QueryKind.checkInvite
    package static var result: AnswerCase<[InviteRecord]> { .invites }

    package let invite: InviteID

    package init(_ invite: InviteID) {
        self.invite = invite
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.invite)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.invite = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[InviteRecord]> {
        guard machine.registration != .closed else { throw .registrationClosed }
        guard let record = machine.directory.invites[self.invite], machine.isUsable(record) else {
            throw .inviteInvalid
        }
        return .answer([record])
    }
}
