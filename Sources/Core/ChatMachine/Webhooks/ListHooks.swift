import ChatModel
import ClusterModel

/// The incoming webhooks of a channel, for those who may end them.
package struct ListHooks: ChannelQuery {
    package static let kind = QueryKind.hooks
    package static var result: AnswerCase<[HookRecord]> { .hooks }

    package let channel: ChannelID
    package let viewer: Principal

    package init(_ channel: ChannelID, viewer: Principal) {
        self.channel = channel
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.hooksAnswer(self.channel, self.viewer)
    }
}
