import ChatModel
import ClusterModel
import Foundation
import NIOCore
import Placement
import Projections
import Synchronization
import Testing
import WriteAheadLog

@testable import ChatMachine
@testable import Replication
@testable import Routing

/// Blocks the threads that pass it until it is opened.
private final class Gate: Sendable {
    private let group = DispatchGroup()
    let arrivals = Atomic(0)

    init() { self.group.enter() }
    func open() { self.group.leave() }

    func pass() {
        self.arrivals.add(1, ordering: .relaxed)
        _ = self.group.wait(timeout: .now() + 60)
    }
}

/// Loads of files that hold a state wait at the gate.
private struct SlowLoading: ForwardingPlatform {
    private final class Projection: ForwardingProjection {
        let base: any ReplicaProjection
        let gate: Gate

        init(_ base: any ReplicaProjection, _ gate: Gate) { (self.base, self.gate) = (base, gate) }

        func load(into machine: inout ShardMachine) throws(ProjectionError) {
            self.gate.pass()
            try self.base.load(into: &machine)
        }
    }

    let base: DiskPlatform
    let gate: Gate

    func openProjection(of shard: ShardID, checksums: Bool) throws(ProjectionError) -> any ReplicaProjection {
        let projection = try self.base.openProjection(of: shard, checksums: checksums)
        return projection.appliedIndex > .zero ? Projection(projection, self.gate) : projection
    }
}

/// Work that grows with a shard's size leaves the threads free that other shards need.
@Suite(.serialized) struct BackgroundWorkTests {
    @Test func `checkpoints go on while a copy for the backup waits`() async throws {
        let scene = try await BackupScene(voters: 1, .forgetful)
        let (host, gate) = (scene.router.host, Gate())
        host.copyPool.submit { gate.pass() }
        async let copied = scene.copyBase(of: scene.shard)
        #expect(await scene.cluster.eventually { (try? await host.loop.submit { !host.bases.isEmpty }.get()) == true })
        let index = try await scene.post("during the copy")
        let applied = try #require(await scene.cluster.standings(of: scene.shard).first??.appliedIndex)
        #expect(
            await scene.cluster.eventually {
                let replica = { @Sendable in host.replicas[Int(scene.shard.rawValue)]?.retention.durableIndex }
                return (try? await host.loop.submit(replica).get()) ?? .zero >= applied
            }, "no checkpoint has \(index)")
        #expect(scene.filesOfBases.isEmpty)
        gate.open()
        _ = try await copied
        try await scene.finish()
    }

    @Test func `rows are written while a snapshot is loaded, and a removal waits for the load`() async throws {
        let scene = try await BackupScene(voters: 1, .forgetful)
        let (cluster, shard, gate) = (scene.cluster, scene.shard, Gate())
        for number in 1...40 { try await scene.post("message \(number)") }
        #expect(await cluster.eventually { await cluster.standings(of: shard).first??.baseIndex ?? .zero > .zero })
        let platform = SlowLoading(base: DiskPlatform(directory: cluster.folder(2)), gate: gate)
        let host = try await cluster.start(2, on: platform).host
        #expect(try await scene.router.result(RegisterNode(cluster.record(2))) == .done)
        #expect(try await scene.router.result(ActivateNodes([host.node])) == .done)
        #expect(await cluster.eventually(30) { gate.arrivals.load(ordering: .relaxed) > 0 })

        let loading: ShardID = try #require(
            try await host.loop.submit { () -> ShardID? in
                let found = host.replicas.compactMap { $0 }.first { $0.standing == .installing(after: nil) }
                guard let replica = found else { return nil }
                host.remove(replica, why: "test")
                return replica.shard
            }.get())
        // Twice, so that a removal that did not wait would have had its turn.
        for _ in 0..<2 {
            #expect(
                await cluster.eventually {
                    (try? await host.loop.submit { host.logStatistics?.queuedBytes }.get()) == 0
                })
            let written = Gate()
            written.open()
            host.writerPool.submit { written.pass() }
            #expect(await cluster.eventually { written.arrivals.load(ordering: .relaxed) == 1 })
        }
        let file = ShardFolder(directory: cluster.folder(2) + "/shards").projection(of: loading)
        #expect(FileManager.default.fileExists(atPath: file))
        gate.open()
        #expect(
            await cluster.eventually { (try? await host.loop.submit { host.statistics.replicasRemoved }.get()) == 1 })
        try await scene.finish()
    }

    @Test func `shards delete old history one at a time, each after the rows of the last`() async throws {
        let scene = try await BackupScene(voters: 1)
        let (host, gate) = (scene.router.host, Gate())
        // Retention needs a log that has a time.
        for shard in scene.cluster.shardMap.shards {
            _ = try await host.loop.flatSubmit {
                let done = host.loop.makePromise(of: Void.self)
                scene.router.propose(TimersDue(), asLeaderOf: shard) { _ in done.succeed() }
                return done.futureResult
            }.get()
        }
        host.writerPool.submit { gate.pass() }
        try await host.loop.submit {
            for shard in 1...4 { host.replicas[shard]?.machine.retentionTimers.insert(.file, [1], due: .zero) }
        }.get()
        func waiting() async -> [Int]? {
            try? await host.loop.submit {
                let machines = host.replicas.compactMap { $0?.machine }
                return [machines.count { !$0.retentionTimers.isEmpty }, machines.count { !$0.timers.isEmpty }]
            }.get()
        }
        #expect(await scene.cluster.eventually { await waiting() == [3, 0] })
        // Other timers do not wait for a turn. This one also shows that the duty has looked again.
        try await host.loop.submit { host.replicas[0]?.machine.timers.insert(.reminder, [1], due: .zero) }.get()
        #expect(await scene.cluster.eventually { await waiting() == [3, 0] })
        gate.open()
        #expect(await scene.cluster.eventually { await waiting() == [0, 0] })
        try await scene.finish()
    }

    @Test func `a turn that never ends holds up the others for ten seconds`() {
        var turns = RetentionTurns()
        let start = NIODeadline.uptimeNanoseconds(1)
        for shard: UInt16 in [1, 2, 1, 3] { turns.add(ShardID(shard)) }
        let begun = [0, 9, 10].map { turns.begin(at: start + .seconds($0)) }
        #expect(begun == [ShardID(1), nil, ShardID(2)])
        turns.end(ShardID(1))
        #expect(turns.begin(at: start + .seconds(11)) == nil)
        turns.end(ShardID(2))
        #expect(turns.begin(at: start + .seconds(11)) == ShardID(3))
    }
}
