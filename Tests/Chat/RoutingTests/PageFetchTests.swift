import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Projections
import Synchronization
import Testing

@testable import Replication
@testable import Routing

private final class Switch: Sendable {
    let isOn = Atomic(false)
}

/// While the switch is on, fetches of pages fail with an error that is not damage.
private struct FailingFetches: ForwardingPlatform {
    private final class Projection: ForwardingProjection {
        let base: any ReplicaProjection
        let fault: Switch

        init(_ base: any ReplicaProjection, _ fault: Switch) { (self.base, self.fault) = (base, fault) }

        func pages(_ ranges: [PageRange]) throws(ProjectionError) -> [HistoryPage] {
            if self.fault.isOn.load(ordering: .relaxed) { throw .storage(path: "test", detail: "disk I/O error") }
            return try self.base.pages(ranges)
        }
    }

    let base: DiskPlatform
    let fault: Switch

    func openProjection(of shard: ShardID, checksums: Bool) throws(ProjectionError) -> any ReplicaProjection {
        Projection(try self.base.openProjection(of: shard, checksums: checksums), self.fault)
    }
}

@Suite(.serialized) struct PageFetchTests {
    private let fault = Switch()
    private let shard = ShardID(1)

    /// One node that evicts every page at once, with so many channels of one shard on disk.
    private func node(channels count: Int) async throws -> (InProcessCluster, ShardRouter, [ChannelID]) {
        var settings = ReplicationSettings()
        settings.paging.history?.keepsLastDay = false
        (settings.paging.keepMilliseconds, settings.paging.intervalMilliseconds) = (0, 0)
        settings.paging.readMillisecondsMax = 200
        let cluster = try InProcessCluster(settings)
        let platform = FailingFetches(base: DiskPlatform(directory: cluster.folder(1)), fault: self.fault)
        let router = try await cluster.start(1, founding: true, on: platform).router
        let (host, shard) = (router.host, self.shard)
        #expect(await cluster.eventually { host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        let ids = (1...400).map { ChannelID(high: 5, low: $0) }.filter { router.shard(of: $0) == shard }.prefix(count)
        for id in ids {
            let channel = NewChannel(id: id, name: "c\(id.low)", folded: "c\(id.low)", type: .public, topic: "")
            _ = try await router.perform(CreateNamedChannel(channel, by: BackupScene.alice))
        }
        let onDisk = { @Sendable in host.replicas[Int(shard.rawValue)]?.machine.pagesOnDisk }
        #expect(await cluster.eventually(30) { (try? await host.loop.submit(onDisk).get()) == count })
        return (cluster, router, Array(ids))
    }

    @Test func `a read whose pages are evicted before it has all of them ends`() async throws {
        // One more than a fetch brings.
        let (cluster, router, channels) = try await self.node(channels: 17)
        let stranger = Principal(user: UserID(high: 2, low: 2), role: .member, session: SessionID(high: 2, low: 2))
        let query = FindSettled(channels.map { MessageID(channel: $0, seq: 1) }, viewer: stranger)
        let (ended, shard) = (Switch(), self.shard)
        try await router.host.loop.submit {
            let done = ReadCompletion.anywhere { _ in ended.isOn.store(true, ordering: .relaxed) }
            router.host.replicas[Int(shard.rawValue)]?.readLocally(query, done)
        }.get()
        #expect(await cluster.eventually { ended.isOn.load(ordering: .relaxed) })
        try await cluster.finish()
    }

    @Test func `a node stops if its disk cannot give the page that a committed entry needs`() async throws {
        let (cluster, router, channels) = try await self.node(channels: 1)
        cluster.failures.withLock { $0 = [] }
        self.fault.isOn.store(true, ordering: .relaxed)
        let content = MessageContent(text: "Hello", clientID: nil, thread: nil)
        async let posted = try? router.result(PostMessage(channels[0], content, by: BackupScene.alice, nil))
        #expect(
            await cluster.eventually { cluster.failures.withLock { $0?.first?.contains("disk I/O error") == true } })
        self.fault.isOn.store(false, ordering: .relaxed)
        _ = await posted
        try await cluster.finish()
    }
}
