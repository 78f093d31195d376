import ChatModel
import ClusterModel

package struct ListInvites: DirectoryQuery {
    package static let kind = QueryKind.invites
    package static var result: AnswerCase<[InviteRecord]> { .invites }

    package let actor: Principal

    package init(by actor: Principal) {
        self.actor = actor
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.actor = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[InviteRecord]> {
        try machine.invitesAnswer(self.actor)
    }
}
