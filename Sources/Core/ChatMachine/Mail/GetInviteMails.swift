import ChatModel
import ClusterModel

/// The addresses of those invites that have one. An invite's id is its secret, so no role is needed.
package struct GetInviteMails: DirectoryQuery {
    package static let kind = QueryKind.inviteMails
    package static var result: AnswerCase<[InviteMail]> { .inviteMails }

    package let invites: [InviteID]

    package init(_ invites: [InviteID]) {
        self.invites = invites
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.invites)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.invites = try reader.readArray(bytesEach: 16)
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[InviteMail]> {
        .answer(self.invites.compactMap { machine.directory.addresses.invites[$0] })
    }
}

extension AnswerCase<[InviteMail]> {
    package static var inviteMails: Self {
        Self(wrap: { .inviteMails($0) }, unwrap: { if case .inviteMails(let value) = $0 { value } else { nil } })
    }
}
