import ChatModel
import ClusterModel

/// The files that a channel's messages carry, newest first.
package struct ListFiles: ChannelQuery {
    package static let kind = QueryKind.files
    package static var result: AnswerCase<[FileRecord]> { .files }

    package let channel: ChannelID
    package let viewer: Principal
    package let before: FileID?
    /// A query for `FileNameSearch`; nil for all.
    package let name: String?
    package let limit: UInt32

    package init(
        in channel: ChannelID, for viewer: Principal, before: FileID? = nil, matching name: String? = nil, limit: UInt32
    ) {
        self.channel = channel
        self.viewer = viewer
        self.before = before
        self.name = name
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.viewer)
        writer.write(self.before)
        writer.write(self.name)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.viewer = try reader.read()
        self.before = try reader.readOptional()
        self.name = try reader.readOptionalText(max: WireLimits.name)
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        .answer(try machine.files(self, examining: .max).files)
    }
}
