import ChatModel
import ChatService
import ClusterModel
import Logging
import NIOCore
import Placement
import Replication
import Routing
import UseCases

/// Takes from bots what their owners have lost.
///
/// The request that takes a right from a person does this at once. The duty repairs what such requests left: those
/// that an older program handled, and those that a crash cut off. It runs on the leader of the owner's shard, the only
/// shard that knows which channels the owner has left.
///
/// `@unchecked Sendable`: its state is used only on the replication loop.
package final class BotRightsDuty: LeaderDuty, @unchecked Sendable {
    private static let interval = TimeAmount.seconds(30)
    private static let retryInterval = TimeAmount.seconds(2)

    package let ticksBetweenLooks: UInt64 = 20

    private var nextCheck: [ShardID: NIODeadline] = [:]
    private var running: Set<ShardID> = []
    /// Memberships that could not be ended, with the channel's seq at the time. Every attempt is a log entry, so the next
    /// one waits until the channel has changed.
    private var stuck: [BotMembership: UInt64] = [:]

    package init() {}

    package func leave(_ shard: ShardID) { self.nextCheck[shard] = nil }

    package func look(at shard: ShardID, for router: ShardRouter) {
        guard !self.running.contains(shard), router.loop.now >= self.nextCheck[shard] ?? .distantPast,
            router.directory.secrets != nil
        else { return }
        self.nextCheck[shard] = router.loop.now + Self.interval
        let checks = router.directory.accounts.activeBots.compactMap { bot in
            router.host.departures(of: bot.owner, in: shard).map { BotCheck(bot: bot, departures: $0, router: router) }
        }
        guard !checks.isEmpty else { return }
        self.running.insert(shard)
        Task { [stuck = self.stuck] in
            var found: [BotMembership: UInt64] = [:]
            var isComplete = true
            for check in checks {
                do {
                    found.merge(try await check.run(stuck: stuck)) { $1 }
                } catch {
                    isComplete = false
                    router.logger.debug(
                        "Could not check a bot's rights", metadata: ["bot": "\(check.bot.id)", "error": "\(error)"])
                }
            }
            router.loop.execute { [found, isComplete] in
                self.running.remove(shard)
                self.stuck.merge(found) { $1 }
                if !isComplete { self.nextCheck[shard] = router.loop.now + Self.retryInterval }
            }
        }
    }
}
