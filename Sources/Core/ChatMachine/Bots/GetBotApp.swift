import ChatModel
import ClusterModel

/// A bot's app, if it has one. For the bot's owner and administrators.
package struct GetBotApp: DirectoryQuery {
    package static let kind = QueryKind.botApp
    package static var result: AnswerCase<BotApp?> { .botApp }

    package let bot: UserID
    package let viewer: Principal

    package init(_ bot: UserID, viewer: Principal) {
        self.bot = bot
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.bot)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.bot = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<BotApp?> {
        .answer(try machine.app(of: self.bot, for: self.viewer))
    }
}

extension AnswerCase<BotApp?> {
    package static var botApp: Self {
        Self(wrap: { .botApp($0) }, unwrap: { if case .botApp(let value) = $0 { .some(value) } else { .none } })
    }
}
