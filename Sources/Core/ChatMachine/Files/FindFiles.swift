import ChatModel
import ClusterModel

/// One step of a `ListFiles`. A rare name would otherwise keep the replication loop busy with all files of the channel.
/// Since data version 5.
package struct FindFiles: ChannelQuery {
    package static let kind = QueryKind.findFiles
    package static var result: AnswerCase<FileStep> { .value() }

    /// Files that one step examines: a few milliseconds.
    static let examinedMax = 1_000

    package let list: ListFiles
    package var channel: ChannelID { self.list.channel }

    package init(_ list: ListFiles) { self.list = list }

    package func encode(into writer: inout ByteWriter) { self.list.encode(into: &writer) }
    package init(from reader: inout ByteReader) throws(WireError) { self.list = try ListFiles(from: &reader) }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        .answer(try machine.files(self.list, examining: Self.examinedMax))
    }
}

package struct FileStep: Wire, Sendable, Hashable {
    package var files: [FileRecord] = []
    /// The next step's `before`; nil if the page is full or no file is left.
    package var next: FileID?

    init() {}

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.files)
        writer.write(self.next)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.files = try reader.readArray()
        self.next = try reader.readOptional()
    }
}
