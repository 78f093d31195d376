// Which entries of an inbox are unread. The user's shard lists those that may be, and the channels' shards decide.

import ChatMachine
import ChatModel
import ClusterModel

package struct UnreadEntries: Sendable {
    /// Fewer settled entries are not worth a write.
    fileprivate static let settledMin: Int = 10

    /// Newest first.
    package let records: [NotificationRecord]
    /// The messages whose shards have not responded. Their entries count as unread.
    package let undecided: Set<MessageID>
}

extension ChatService {
    package func unreadEntries(
        of reader: Principal, _ consistency: Consistency = .linearizable
    ) async throws(ServiceError) -> UnreadEntries {
        let open = try await self.read(consistency: consistency) { self.openEntries(of: reader.user, adding: &$0) }
        return try await self.read(consistency: consistency) {
            self.unreadEntries(among: open, of: reader, consistency, adding: &$0)
        }
    }

    /// The first step, for a caller that has other reads of the user's shard.
    package func openEntries(
        of user: UserID, isOptional: Bool = false, adding reads: inout ReadSet
    ) -> PendingResult<OpenNotifications> {
        if self.directory.registry.activeVersion >= .seventh {
            return reads.add(ListOpenNotifications(user), isOptional: isOptional)
        }
        let all = ListNotifications(user, kind: nil, unreadOnly: true, before: nil, limit: ListNotifications.limitMax)
        return reads.add(all, isOptional: isOptional).map {
            OpenNotifications(records: $0.notifications.map(\.record), generation: nil)
        }
    }

    /// The second step. Taking its result also has the inbox remember what was settled.
    package func unreadEntries(
        among open: OpenNotifications, of reader: Principal, _ consistency: Consistency, isOptional: Bool = false,
        adding reads: inout ReadSet
    ) -> PendingResult<UnreadEntries> {
        let messages = Set(open.records.compactMap(\.settlingMessage)).sorted()
        let groups = messages.sortedGroups { self.shard(of: $0.channel) }.map(\.value)
        let parts = groups.map { reads.add(FindSettled($0, viewer: reader), isOptional: isOptional) }
        return PendingResult { results in
            var (settled, undecided) = (Set<MessageID>(), Set<MessageID>())
            for (group, part) in zip(groups, parts) {
                switch results[part] {
                case .success(let found): settled.formUnion(found)
                case .failure: undecided.formUnion(group)
                }
            }
            let isSettled = { (record: NotificationRecord) in record.settlingMessage.map(settled.contains) ?? false }
            // A replica that lags, or a token that sees fewer channels, must not decide for other readers.
            if consistency == .linearizable, !reader.isConfined, let generation = open.generation {
                let numbers = open.records.filter(isSettled).map(\.number)
                self.remember(SettleNotifications(reader.user, numbers, generation: generation))
            }
            return .success(UnreadEntries(records: open.records.filter { !isSettled($0) }, undecided: undecided))
        }
    }

    private func remember(_ command: SettleNotifications) {
        guard command.numbers.count >= UnreadEntries.settledMin else { return }
        // After a failure, the next count finds the same entries again.
        self.perform(command) { _ in }
    }
}
