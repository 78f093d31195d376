import ChatModel
import ClusterModel

/// The imported messages of one millisecond, in the order of their positions. Since data version 5.
package struct GetImportedMessages: ChannelQuery {
    package static let kind = QueryKind.importedMessages
    package static var result: AnswerCase<(messages: [MessageView], head: UInt64)> { .messages }

    package let channel: ChannelID
    private let time: Timestamp
    private let viewer: Principal
    /// An import amends channels that its administrator cannot read. It must not pass on what it reads.
    private let isForImport: Bool

    package init(_ channel: ChannelID, at time: Timestamp, viewer: Principal, isForImport: Bool = false) {
        self.channel = channel
        self.time = time
        self.viewer = viewer
        self.isForImport = isForImport
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.time)
        writer.write(self.viewer)
        writer.write(self.isForImport)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.time = try reader.read()
        self.viewer = try reader.read()
        self.isForImport = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard let entry = machine.channels[self.channel],
            self.isForImport ? machine.mayImport(to: self.channel, self.viewer) : entry.isVisible(to: self.viewer)
        else { throw .notFound }
        let head = entry.record.seq
        guard let last = entry.imported?.position, self.time <= last.at else { return .answer(([], head)) }
        var seqs: [UInt64] = []
        var passed = max(entry.index.firstSeq(since: self.time), 1) - 1
        while seqs.count < ShardMachine.pageMax,
            let seq = entry.index.firstMessage(after: passed, where: { _ in true }),
            entry.index.time(seq) == self.time
        {
            seqs.append(seq)
            passed = seq
        }
        return .needsHistory(.views(self.channel, seqs: seqs, head: head))
    }
}
