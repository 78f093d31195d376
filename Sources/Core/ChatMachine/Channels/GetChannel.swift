import ChatModel
import ClusterModel

package struct GetChannel: ChannelQuery {
    package static let kind = QueryKind.channel
    package static var result: AnswerCase<ChannelView> { .channel }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<ChannelView> {
        guard let view = machine.view(of: self.channel, for: self.viewer) else { throw .notFound }
        return .answer(view)
    }
}
