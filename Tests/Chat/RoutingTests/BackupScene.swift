import ChatMachine
import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import FileChunks
import Foundation
import Logging
import NIOCore
import Persistence
import Placement
import Projections
import Raft
import Replication
import Testing

@testable import Routing

/// An `InProcessCluster` with one channel, whose nodes also have a `PersistenceActor`. The backup runs on the first.
struct BackupScene: Sendable {
    static let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    static let channel = ChannelID(high: 9, low: 9)

    let cluster: InProcessCluster
    let router: ShardRouter
    let source: BackupSource
    private(set) var systems: [ClusterActorSystem] = []
    private var disks: [FileChunks] = []
    private let network = LoopbackNetwork()

    var shard: ShardID { self.router.shard(of: Self.channel) }

    init(voters: Int, _ settings: ReplicationSettings = ReplicationSettings()) async throws {
        let cluster = try InProcessCluster(settings)
        let first = try await cluster.start(1, founding: true)
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        #expect(await cluster.eventually { first.host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        for number in 1...voters {
            let host = number == 1 ? first.host : try await cluster.start(number).host
            #expect(try await first.router.result(RegisterNode(cluster.record(number))) == .done)
            #expect(try await first.router.result(ActivateNodes([host.node])) == .done)
            let system = ClusterActorSystem(node: host.node, link: self.network.link(of: host.node), logger: logger)
            let disk = try FileChunks(
                directory: cluster.folder(number) + "/files", chunkBytesMax: FileChunk.bytesMax, logger: logger,
                fault: { nil })
            system.start()
            PersistenceActor.host(on: system, disk: disk, bucket: nil, replicas: host, logger: logger)
            self.network.attach(system, as: host.node)
            self.systems.append(system)
            self.disks.append(disk)
        }
        #expect(await cluster.eventually(60) { await cluster.isAlike(voters) })
        let room = NewChannel(id: Self.channel, name: "general", folded: "general", type: .public, topic: "")
        _ = try await first.router.perform(CreateNamedChannel(room, by: Self.alice))
        let source = BackupSource(
            host: first.host, system: self.systems[0], peers: { cluster.connected.filter { $0 != first.host.node } },
            now: { .wallClock })
        // Leaderships move to their preferred nodes first.
        var previous: [ShardHead]?
        let isSettled = await cluster.eventually(60) {
            try? await Task.sleep(for: .seconds(voters > 1 ? 2 : 0))
            let heads = try? await source.heads()
            defer { previous = heads }
            return heads != nil && heads == previous
        }
        #expect(isSettled)
        (self.cluster, self.router, self.source) = (cluster, first.router, source)
    }

    @discardableResult
    func post(_ text: String) async throws -> MessageID {
        let content = MessageContent(text: text, clientID: nil, thread: nil)
        let result = try await self.router.result(PostMessage(Self.channel, content, by: Self.alice, nil))
        guard case .message(let event) = result else { throw NotPosted(result: result) }
        return event.messageID
    }

    private struct NotPosted: Error { let result: CommandResult }

    /// Reads a new base into a file, and verifies it.
    func copyBase(of shard: ShardID) async throws -> (base: BackupBase, path: String) {
        let base = try await self.source.openBase(of: shard)
        var bytes: [UInt8] = []
        while case let piece = try await self.source.read(base, at: UInt64(bytes.count)), !piece.isEmpty {
            bytes += piece
        }
        await self.source.close(base)
        let path = "\(self.cluster.directory)/base-\(shard.rawValue)"
        try Data(bytes).write(to: URL(fileURLWithPath: path))
        try ShardProjection.verify(snapshot: path, of: shard, as: base.file)
        return (base, path)
    }

    func restore(_ base: BackupBase, at path: String, through end: BackupPosition) async throws -> ShardMachine {
        var machine = ShardMachine(shard: base.shard, map: self.cluster.shardMap)
        let projection = try ShardProjection.open(path: path, shard: base.shard)
        try projection.load(into: &machine)
        try projection.close()
        var position = base.position
        var effects = ApplyEffects()
        while position != end {
            let entries = try await self.source.entries(of: base.shard, after: position, through: end)
            #expect(entries.first?.index == position.index.next())
            for entry in entries {
                guard case .command(let bytes) = entry.payload else { continue }
                for place in try machine.admitted(bytes, at: entry.index, into: &effects) {
                    _ = try machine.apply(encoded: bytes, in: place, at: entry.index, into: &effects)
                }
            }
            position = BackupPosition(index: try #require(entries.last).index, incarnation: position.incarnation)
        }
        return machine
    }

    /// The copies that wait on any node's disk.
    var filesOfBases: [String] {
        FileManager.default.subpaths(atPath: self.cluster.directory)?.filter { $0.contains(".backup") } ?? []
    }

    func quietReplicas() async -> Int {
        var count = 0
        for host in self.cluster.connected.compactMap(self.cluster.member).map(\.host) {
            count += (try? await host.loop.submit { host.quietReplicaCount }.get()) ?? 0
        }
        return count
    }

    func stop(_ number: Int) async {
        self.network.crash(InProcessCluster.id(number))
        await self.cluster.stop(number)
    }

    func finish() async throws {
        for system in self.systems { await system.shutdown() }
        for disk in self.disks { await disk.close() }
        try await self.cluster.finish()
    }
}
