import ChatModel
import ClusterModel

/// The viewer's bots, or everybody's for an administrator, in the order of their ids. Those that have ended are left out.
package struct ListBots: DirectoryQuery {
    package static let kind = QueryKind.bots
    package static var result: AnswerCase<[BotRecord]> { .bots }

    package let viewer: Principal
    /// nil for all.
    package let bot: UserID?
    package let after: UserID?
    package let limit: UInt32

    package init(viewer: Principal, bot: UserID? = nil, after: UserID? = nil, limit: UInt32 = 1) {
        self.viewer = viewer
        self.bot = bot
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.viewer)
        writer.write(self.bot)
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.viewer = try reader.read()
        self.bot = try reader.readOptional()
        self.after = try reader.readOptional()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[BotRecord]> {
        try machine.botsAnswer(self.viewer, self.bot, after: self.after, self.limit)
    }
}
