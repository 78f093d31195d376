import ChatModel
import ClusterModel

/// Newest first.
package struct ListNotifications: UserQuery {
    package static let kind = QueryKind.notifications
    package static var result: AnswerCase<(notifications: [NotificationView], unread: UInt32)> { .notifications }

    /// As many entries as an inbox can hold, spared ones included.
    package static let limitMax = UInt32(2 * Inbox.entriesMax)

    package let user: UserID
    package let kind: NotificationKind?
    package let unreadOnly: Bool
    package let before: UInt64?
    package let limit: UInt32

    package init(_ user: UserID, kind: NotificationKind?, unreadOnly: Bool, before: UInt64?, limit: UInt32) {
        self.user = user
        self.kind = kind
        self.unreadOnly = unreadOnly
        self.before = before
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.kind)
        writer.write(self.unreadOnly)
        writer.write(number: self.before)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.kind = try reader.readOptional()
        self.unreadOnly = try reader.read()
        self.before = try reader.readOptionalNumber()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.notificationsAnswer(self.user, self.kind, self.unreadOnly, self.before, self.limit)
    }
}
