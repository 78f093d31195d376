import ChatModel
import ClusterModel

/// Ids of the channels the user is in, and its settings, at one moment.
package struct GetSidebar: UserQuery {
    package static let kind = QueryKind.sidebar
    package static var result: AnswerCase<(channels: [ChannelID], settings: UserSettings)> { .sidebar }

    package let user: UserID

    package init(_ user: UserID) {
        self.user = user
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.sidebarAnswer(self.user)
    }
}
