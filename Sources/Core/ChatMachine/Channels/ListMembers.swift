import ChatModel
import ClusterModel

package struct ListMembers: ChannelQuery {
    package static let kind = QueryKind.members
    package static var result: AnswerCase<[MemberRecord]> { .members }

    package let channel: ChannelID
    package let viewer: Principal
    package let after: UserID?
    package let limit: UInt32

    package init(_ channel: ChannelID, viewer: Principal, after: UserID?, limit: UInt32) {
        self.channel = channel
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.viewer)
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.viewer = try reader.read()
        self.after = try reader.readOptional()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[MemberRecord]> {
        guard let entry = machine.channels[self.channel], entry.isVisible(to: self.viewer) else { throw .notFound }
        return .answer(Array(entry.members.elements(after: self.after).prefix(ShardMachine.page(self.limit))))
    }
}
