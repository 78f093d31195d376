import ChatMachine
import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import NIOCore
import Persistence
import Placement
import Routing

/// Keeps a draining node in the cluster until it reports that it has handed over all file chunks.
///
/// `@unchecked Sendable`: its state is used only on the replication loop.
package final class FileDrainDuty: LeaderDuty, @unchecked Sendable {
    /// Asks a node whether it still has chunks.
    private let hasChunks: @Sendable (NodeID) async throws -> Bool
    /// When each node last reported an empty disk. Used only on the replication loop.
    private var emptyAt: [NodeID: NIODeadline] = [:]

    /// An upload in flight can still add a chunk, so a report is valid for only three intervals.
    static let reportLifetime = TimeAmount.milliseconds(1_500)
    package let ticksBetweenLooks: UInt64 = 10
    package let isForDirectoryOnly = true

    init(hasChunks: @escaping @Sendable (NodeID) async throws -> Bool) { self.hasChunks = hasChunks }

    package convenience init(system: ClusterActorSystem) {
        self.init { node in
            let actor = try PersistenceActor.of(node, in: system)
            do {
                return try await CallOptions.$timeout.withValue(.seconds(1)) { try await actor.chunksLeft().hasChunks }
            } catch CallError.unknownTarget {
                return false  // A version without files has none.
            }
        }
    }

    package func look(at shard: ShardID, for router: ShardRouter) {
        for node in router.directory.registry.nodes.filter({ $0.state == .draining }).map(\.id) {
            Task {
                // Without a reply, the last report expires and the drain waits.
                guard let hasChunks = try? await self.hasChunks(node) else { return }
                router.loop.execute { self.record(hasChunks: hasChunks, of: node, at: router.loop.now) }
            }
        }
    }

    package func leave(_ shard: ShardID) { self.emptyAt = [:] }

    package func delaysDrain(of node: NodeID, for router: ShardRouter) -> Bool {
        !self.isEmpty(node, at: router.loop.now)
    }

    func record(hasChunks: Bool, of node: NodeID, at now: NIODeadline) { self.emptyAt[node] = hasChunks ? nil : now }

    func isEmpty(_ node: NodeID, at now: NIODeadline) -> Bool {
        self.emptyAt[node].map { now - $0 <= Self.reportLifetime } ?? false
    }
}
