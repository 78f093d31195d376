import ChatMachine
import ChatModel
import ChatService
import ClusterModel

// The inbox stands with its person, the messages that it names with their channels: what has become of them is asked
// for when the inbox is.

extension ChatActions {
    /// What an inbox is asked for.
    package struct InboxRequest: Sendable {
        /// nil: every kind.
        package var kind: NotificationKind?
        package var unreadOnly = false
        /// Only entries with lower numbers.
        package var before: UInt64?
        package var limit: UInt32

        package init(kind: NotificationKind?, unreadOnly: Bool, before: UInt64?, limit: UInt32) {
            self.kind = kind
            self.unreadOnly = unreadOnly
            self.before = before
            self.limit = limit
        }
    }

    /// Newest first. An entry counts as read once its message was read or deleted, or is out of the reader's sight.
    ///
    /// - Returns: also how many entries of every kind are unread.
    package func inbox(
        of reader: Principal, _ request: InboxRequest, _ consistency: Consistency
    ) async throws -> (entries: [NotificationView], unread: UInt32) {
        let unread = try await self.unreadEntries(of: reader, consistency)
        let count = UInt32(clamping: unread.count)
        // Older nodes cannot decode a query for these kinds, and no entry has them yet.
        if request.kind?.isBulk == true, !self.hasFourthVersion { return ([], count) }
        guard request.unreadOnly else {
            let query = ListNotifications(
                reader.user, kind: request.kind, unreadOnly: false, before: request.before, limit: request.limit)
            let numbers = Set(unread.map(\.record.number))
            let entries = try await self.answer(query, consistency).notifications.map { entry in
                NotificationView(record: entry.record, isRead: entry.isRead || !numbers.contains(entry.record.number))
            }
            return (entries, count)
        }
        let wanted = unread.lazy.filter { entry in
            (request.kind.map { $0 == entry.record.kind } ?? true)
                && (request.before.map { entry.record.number < $0 } ?? true)
        }
        return (Array(wanted.prefix(Int(request.limit))), count)
    }

    package func unreadCount(of reader: Principal) async throws -> UInt32 {
        UInt32(clamping: try await self.unreadEntries(of: reader, .linearizable).count)
    }

    /// All unread entries, newest first.
    private func unreadEntries(of reader: Principal, _ consistency: Consistency) async throws -> [NotificationView] {
        let query = ListNotifications(
            reader.user, kind: nil, unreadOnly: true, before: nil, limit: ListNotifications.limitMax)
        let entries = try await self.answer(query, consistency).notifications
        let messages = Set(entries.compactMap(\.record.settlingMessage))
        guard !messages.isEmpty else { return entries }
        let settled = await withTaskGroup(of: [MessageID].self) { tasks in
            for group in Dictionary(grouping: messages, by: { self.chat.shard(of: $0.channel) }).values {
                tasks.addTask { await self.settled(group, for: reader, consistency) }
            }
            return await tasks.reduce(into: Set()) { $0.formUnion($1) }
        }
        return entries.filter { entry in entry.record.settlingMessage.map { !settled.contains($0) } ?? true }
    }

    private func settled(_ messages: [MessageID], for reader: Principal, _ consistency: Consistency) async
        -> [MessageID]
    {
        do throws(ServiceError) {
            return try await self.chat.answer(FindSettled(messages, viewer: reader), consistency: consistency)
        } catch {
            // A shard that does not answer, or is led by a node of the version before, keeps nobody from the inbox: its
            // entries stay unread.
            return []
        }
    }
}
