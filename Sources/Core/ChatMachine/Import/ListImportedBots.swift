import ChatModel
import ClusterModel
import HashTreeCollections

/// The imported bots that are deactivated, in the order of their ids. For administrators. Since data version 5.
package struct ListImportedBots: DirectoryQuery {
    package static let kind = QueryKind.importedBots
    package static var result: AnswerCase<[BotRecord]> { .bots }

    private let viewer: Principal
    private let after: UserID?
    private let limit: UInt32

    package init(viewer: Principal, after: UserID?, limit: UInt32) {
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.viewer)
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.viewer = try reader.read()
        self.after = try reader.readOptional()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[BotRecord]> {
        if let refusal = machine.refusal(of: self.viewer, below: .admin) { throw refusal }
        let ids = machine.directory.bots.keys.filter { id in
            (self.after.map { id > $0 } ?? true) && machine.account(id)?.deactivatedAt != nil
        }
        return .answer(Array(ids.sorted().compactMap(machine.importedBot).prefix(ShardMachine.page(self.limit))))
    }
}
