import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Raft
import Synchronization
import Testing

@testable import Replication
@testable import Routing

private final class Replies: Sendable {
    let all: Mutex<[ReadReply]> = Mutex([])

    var count: Int { self.all.withLock { $0.count } }
    var hasAnswer: Bool {
        guard case .answer? = self.all.withLock({ $0.last }) else { return false }
        return true
    }
}

@Suite(.serialized) struct FollowerReadTests {
    private let query: GetHistory = GetHistory(BackupScene.channel, viewer: BackupScene.alice, .newest, limit: 10)

    @Test func `a read for a leader waits for its floor, and is refused in another incarnation`() async throws {
        let cluster: InProcessCluster = try InProcessCluster()
        let router: ShardRouter = try await cluster.start(1, founding: true).router
        let (host, shard, query) = (router.host, router.shard(of: BackupScene.channel), self.query)
        #expect(await cluster.eventually { host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        let (waiting, foreign): (Replies, Replies) = (Replies(), Replies())
        let counts: [Int] = try await host.loop.submit { () -> [Int] in
            guard let replica = host.replicas[Int(shard.rawValue)] else { return [] }
            let next: ReadFloor = ReadFloor(incarnation: replica.raft.incarnation, index: replica.appliedIndex.next())
            let other: ReadFloor = ReadFloor(incarnation: GroupIncarnation(7), index: LogIndex.zero)
            for (floor, replies) in [(next, waiting), (other, foreign)] {
                let request = ReadRequest(shard: shard, query: query, isLocal: true, voucher: nil, floor: floor)
                router.serve(request) { (reply: ReadReply) in replies.all.withLock { $0.append(reply) } }
            }
            return [waiting.count, foreign.count]
        }.get()
        #expect(counts == [0, 1] && !foreign.hasAnswer)

        let channel = NewChannel(id: BackupScene.channel, name: "c", folded: "c", type: .public, topic: "")
        _ = try await router.perform(CreateNamedChannel(channel, by: BackupScene.alice))
        #expect(await cluster.eventually { waiting.hasAnswer })
        try await cluster.finish()
    }

    @Test(arguments: [false, true])
    func `a read keeps its released bytes unless it has a floor`(isLocal: Bool) throws {
        var request = ReadRequest(shard: ShardID(3), query: self.query, isLocal: isLocal, voucher: nil)
        var released: ByteWriter = ByteWriter()
        released.write(ShardID(3))
        released.write(isLocal)
        #expect(request.encoded.starts(with: released.bytes))
        #expect(try ReadRequest(encoded: request.encoded).floor == nil)
        request.floor = ReadFloor(incarnation: GroupIncarnation(7), index: LogIndex(9))
        #expect(try ReadRequest(encoded: request.encoded).floor == request.floor)
    }
}
