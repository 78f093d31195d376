import ChatModel
import ClusterModel
import NIOCore
import Placement
import Testing

@testable import ChatMachine
@testable import Replication
@testable import Routing

@Suite(.serialized) struct RetentionWaitTests {
    @Test func `a node that knows that its directory is behind deletes no history`() async throws {
        let scene = try await BackupScene(voters: 1)
        let router: ShardRouter = scene.router
        let (host, place): (ReplicationHost, Int) = (router.host, Int(scene.shard.rawValue))
        try await host.loop.submit {
            let index: LogIndex = host.replicas[0]?.appliedIndex ?? .zero
            router.directoryReported(at: DirectoryPosition(.founding, LogIndex(index.rawValue + 20)), by: router.nodeID)
            host.replicas[place]?.machine.retentionTimers.insert(.file, [1], due: .zero)
        }.get()
        func isDue() async -> Bool? {
            try? await host.loop.submit { host.replicas[place]?.machine.retentionTimers.isEmpty == false }.get()
        }
        try await Task.sleep(for: .milliseconds(1_200))
        #expect(await isDue() == true)
        // Each of these is an entry, whatever its result.
        for _ in 0..<20 { _ = try await router.result(ActivateNodes([router.nodeID])) }
        #expect(await scene.cluster.eventually { await isDue() == false })
        try await scene.finish()
    }
}
