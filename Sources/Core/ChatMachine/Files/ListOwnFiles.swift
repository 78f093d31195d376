import ChatModel
import ClusterModel

/// The files that the viewer has uploaded to one shard's channels, the largest first. Since data version 7.
package struct ListOwnFiles: Query {
    package static let kind: QueryKind = .ownFiles
    package static var result: AnswerCase<TablePage<FileRecord>> { .value() }

    package let shard: ShardID
    package let range: TableRange
    package let viewer: Principal

    package var shardKey: ShardKey { .shard(self.shard) }

    package init(_ shard: ShardID, _ range: TableRange, viewer: Principal) {
        self.shard = shard
        self.range = range
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.range)
        writer.write(self.viewer)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), try reader.read(), viewer: try reader.read())
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        var selection = TableSelection(self.range)
        var (total, hiddenBytes): (UInt64, UInt64) = (0, 0)
        for id in machine.files.uploads[self.viewer.user] ?? [] {
            guard let record = machine.files[id], case .channel = record.home else { continue }
            guard machine.isVisible(record, to: self.viewer) else {
                hiddenBytes += record.size
                continue
            }
            total += 1
            selection.offer(TablePosition(number: ~record.size, id))
        }
        return .answer(selection.page(counts: [total, hiddenBytes]) { machine.files[$0.rowID()] })
    }
}

extension TablePage where Row == FileRecord {
    package var total: UInt64 { self.count(at: 0) }
    /// The bytes in channels that the viewer has lost access to.
    package var hiddenBytes: UInt64 { self.count(at: 1) }
}
