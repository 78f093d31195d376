import ChatModel
import ClusterModel

/// The terms of those invites that have some. An invite's id is its secret, so no role is needed. Since data version 5.
package struct GetInviteTerms: DirectoryQuery {
    package static let kind = QueryKind.inviteTerms
    package static var result: AnswerCase<[InviteTerms]> { .list() }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[InviteTerms]> {
        .answer(self.invites.compactMap { machine.directory.inviteTerms[$0] })
    }
}
