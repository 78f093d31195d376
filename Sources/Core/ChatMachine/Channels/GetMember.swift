import ChatModel
import ClusterModel

package struct GetMember: ChannelQuery {
    package static let kind = QueryKind.member
    package static var result: AnswerCase<MemberRecord> { .member }

    package let channel: ChannelID
    package let user: UserID
    package let viewer: Principal

    package init(_ channel: ChannelID, _ user: UserID, viewer: Principal) {
        self.channel = channel
        self.user = user
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.user)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.user = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<MemberRecord> {
        guard let entry = machine.channels[self.channel], entry.isVisible(to: self.viewer),
            let member = entry.member(self.user)
        else { throw .notFound }
        return .answer(member)
    }
}
