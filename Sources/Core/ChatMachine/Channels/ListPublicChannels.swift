import ChatModel
import ClusterModel

/// Names of listed (public) channels in their order, after `after`.
package struct ListPublicChannels: DirectoryQuery {
    package static let kind = QueryKind.listedChannels
    package static var result: AnswerCase<[ListedChannel]> { .listedChannels }

    package let prefix: String
    package let after: String
    package let limit: UInt32

    package init(prefix: String, after: String, limit: UInt32) {
        self.prefix = prefix
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.prefix)
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.prefix = try reader.read(String.self, max: WireLimits.name)
        self.after = try reader.read(String.self, max: WireLimits.name)
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[ListedChannel]> {
        .answer(machine.names.listed(prefix: self.prefix, after: self.after, limit: ShardMachine.page(self.limit)))
    }
}
