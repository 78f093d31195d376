import ChatModel
import ChatService
import ClusterModel
import Foundation
import Logging
import NIOCore
import NIOPosix
import Placement
import Replication
import Routing
import Synchronization

/// A real host, log and router without peers, for testing one duty.
final class SingleNode: Sendable {
    let router: ShardRouter
    private let directory = NSTemporaryDirectory() + "roost-duty-\(UInt64.random(in: .min ... .max))"
    private let clock = Clock()

    private final class Clock: Sendable {
        let offset = Atomic<Int64>(0)
        /// Zero while the clock runs.
        let stoppedAt = Atomic<Int64>(0)

        var now: Timestamp {
            let stoppedAt: Int64 = self.stoppedAt.load(ordering: .relaxed)
            let time: Timestamp = stoppedAt == 0 ? Timestamp.wallClock : Timestamp(milliseconds: stoppedAt)
            return time.advanced(byMilliseconds: self.offset.load(ordering: .relaxed))
        }
    }

    /// Returns once the node leads every shard.
    init(duty: any LeaderDuty) async throws {
        try FileManager.default.createDirectory(atPath: self.directory, withIntermediateDirectories: true)
        let logger = Logger(label: "node") { _ in SwiftLogNoOpLogHandler() }
        let host = ReplicationHost(
            loop: MultiThreadedEventLoopGroup.singleton.next(),
            identity: (ClusterID(high: 7, low: 7), NodeID(high: 0, low: 1)), shardMap: ShardMap(shardCount: 4),
            dataDirectory: self.directory, settings: ReplicationSettings(), links: NoPeers(), logger: logger,
            fatal: { preconditionFailure("\($0)") })
        var settings = RouterSettings()
        settings.now = { [clock] in clock.now }
        // The directory is never initialised here, so its feature version stays the first.
        settings.introducedIn = { _ in .first }
        let router = ShardRouter(host: host, links: NoPeers(), settings: settings, logger: logger) { _ in [duty] }
        self.router = router
        try await host.loop.submit { host.observer = router }.get()
        try await host.start(founding: true)
        let leadsAll = await self.eventually {
            (try? await host.loop.submit { host.leaderCount }.get()) == host.shardMap.shardCount + 1
        }
        guard leadsAll else { throw ServiceError.unavailable(retryAfterSeconds: 1) }
    }

    /// Moves the wall clock forward.
    func leap(milliseconds: Int64) { self.clock.offset.wrappingAdd(milliseconds, ordering: .relaxed) }

    /// From now on only leaps move the wall clock, so a slow machine ends no pause.
    func stopClock() { self.clock.stoppedAt.store(Timestamp.wallClock.milliseconds, ordering: .relaxed) }

    /// Polls for up to 15 seconds.
    func eventually(_ condition: () async -> Bool) async -> Bool {
        let end = ContinuousClock.now + .seconds(15)
        while ContinuousClock.now < end {
            if await condition() { return true }
            try? await Task.sleep(for: .milliseconds(20))
        }
        return false
    }

    func finish() async throws {
        await self.router.host.shutdown()
        try FileManager.default.removeItem(atPath: self.directory)
    }
}

private struct NoPeers: ReplicationLinks, RouterLinks {
    func isConnected(_ node: NodeID) -> Bool { false }
    func send(_ batch: RaftBatch, to node: NodeID, isControl: Bool) {}
    func send(_ heartbeat: NodeHeartbeat, to node: NodeID) {}
    func send(_ message: HostMessage, to node: NodeID) {}
    func send(_ batch: CommandBatch, to node: NodeID) {}
    func send(_ batch: ResultBatch, to node: NodeID, afterFeeds: Bool) {}
    func send(_ changes: [InterestChange], to node: NodeID, mayWait: Bool) {}
    func deliver(_ items: [FeedItem], to node: NodeID, mayWait: Bool) {}
    func read(_ request: ReadRequest, at node: NodeID, completion: @escaping @Sendable (ReadReply) -> Void) {
        completion(.unavailable)
    }
    func groups(ledBy node: NodeID) async -> [GroupStatus] { [] }
    func gossip(about node: NodeID) -> String { "" }
}
