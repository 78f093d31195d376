import ChatModel
import ClusterModel

/// The bots that offer commands, for everybody.
package struct ListOffers: DirectoryQuery {
    package static let kind = QueryKind.offers
    package static var result: AnswerCase<[BotRecord]> { .bots }

    package let viewer: Principal

    package init(viewer: Principal) {
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[BotRecord]> {
        try machine.offersAnswer(self.viewer)
    }
}
