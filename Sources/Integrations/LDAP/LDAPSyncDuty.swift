import ChatModel
import ChatService
import ClusterModel
import Logging
import NIOCore
import Placement
import Routing
import SignOn
import UseCases

/// Runs one provider's `LDAPSync` every `sync_seconds`, on the leader of the cluster's directory shard.
///
/// A new leader syncs at once, so the time of the last sync need not be stored.
///
/// `@unchecked Sendable`: its state is used only on the replication loop.
package final class LDAPSyncDuty: LeaderDuty, @unchecked Sendable {
    private static let retryInterval = TimeAmount.seconds(30)

    package let ticksBetweenLooks: UInt64 = 10
    package let isForDirectoryOnly = true

    private let provider: LDAPProvider
    private let signOn: SignOnActions
    private var nextSync = NIODeadline.distantPast
    private var running: Task<Void, Never>?

    /// One duty for each LDAP provider.
    package static func all(for signOn: SignOnActions) -> [LDAPSyncDuty] {
        signOn.providers.all.compactMap { $0 as? LDAPProvider }
            .map { LDAPSyncDuty($0, signOn: signOn) }
    }

    private init(_ provider: LDAPProvider, signOn: SignOnActions) {
        self.provider = provider
        self.signOn = signOn
    }

    package func leave(_ shard: ShardID) {
        self.running?.cancel()
        self.nextSync = .distantPast
        self.provider.setSyncProblem(nil)
    }

    package func look(at shard: ShardID, for router: ShardRouter) {
        guard self.running == nil, router.loop.now >= self.nextSync, router.directory.secrets != nil else { return }
        self.nextSync = router.loop.now + .seconds(Int64(self.provider.ldap.syncSeconds))
        var logger = router.logger
        logger[metadataKey: "provider"] = "\(self.provider.settings.name)"
        let sync = LDAPSync(
            provider: self.provider, signOn: self.signOn, actions: ChatActions(router) { router.now },
            logger: logger)
        self.running = Task {
            var failure: String?
            do {
                try await sync.run()
            } catch {
                failure = "\(error)"
            }
            router.loop.execute { [failure] in
                guard self.running.take()?.isCancelled == false else { return }
                self.provider.setSyncProblem(failure.map { "the last sync failed: \($0)" })
                guard let failure else { return }
                sync.logger.warning("The LDAP sync failed", metadata: ["error": "\(failure)"])
                self.nextSync = min(self.nextSync, router.loop.now + Self.retryInterval)
            }
        }
    }
}
