import ChatModel
import ClusterModel

/// A channel's pins and bookmarks, without reading a message. Since data version 5.
package struct GetChannelLinks: ChannelQuery {
    package static let kind = QueryKind.channelLinks
    package static var result: AnswerCase<ChannelLinks> { .value() }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<ChannelLinks> {
        guard let entry = machine.channels[self.channel], entry.isVisible(to: self.viewer) else { throw .notFound }
        return .answer(ChannelLinks(pins: entry.content.pins, bookmarks: entry.bookmarks))
    }
}
