import ChatModel
import ClusterModel

/// `.alreadyExists` for a channel that no import created.
package struct GetImportProgress: ChannelQuery {
    package static let kind = QueryKind.importProgress
    package static var result: AnswerCase<ImportProgress> { .importProgress }

    package let channel: ChannelID
    package let actor: Principal

    package init(_ channel: ChannelID, by actor: Principal) {
        self.channel = channel
        self.actor = actor
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.actor = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<ImportProgress> {
        .answer(machine.importProgress(in: try machine.importedChannel(self.channel, self.actor)))
    }
}

extension AnswerCase<ImportProgress> {
    package static var importProgress: Self {
        Self(wrap: { .importProgress($0) }, unwrap: { if case .importProgress(let value) = $0 { value } else { nil } })
    }
}
