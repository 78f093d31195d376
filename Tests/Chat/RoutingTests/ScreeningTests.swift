import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Projections
import Raft
import Testing

@testable import ChatMachine
@testable import Replication
@testable import Routing

extension ShardReplica {
    /// Screens the command, and does not log it.
    fileprivate func admits(_ command: any Command, by rules: FeatureVersion) -> Bool {
        let logged: LoggedCommand = LoggedCommand(at: self.machine.clock, command: command, rules: rules)
        let proposal: QueuedProposal = QueuedProposal(.command(logged), ticket: nil, complete: { _ in })
        let (queued, waiting): ([QueuedProposal], Int) = (self.queuedProposals, self.proposalsWaiting)
        self.queuedProposals = [proposal]
        let ready: Int = self.screenProposals()
        (self.queuedProposals, self.proposalsWaiting) = (queued, waiting)
        return ready == 1
    }
}

@Suite(.serialized) struct ScreeningTests {
    @Test func `a sound leader's screen shares no idempotency keys with its machine`() async throws {
        let scene: BackupScene = try await BackupScene(voters: 1)
        let (host, shard): (ReplicationHost, ShardID) = (scene.router.host, scene.shard)
        let counts: [Int?] = try await host.loop.submit { () -> [Int?] in
            guard let replica = host.replicas[Int(shard.rawValue)] else { return [] }
            let machine: ShardMachine = replica.machine
            defer { (replica.machine, replica.paging.screen.copy) = (machine, nil) }
            replica.machine.messageKeys = MessageKeys()
            replica.machine.messageKeys.insert(StoredKey(high: 1, low: 2, fingerprint: 3), seq: 1, at: machine.clock)
            // Only a machine that may fault is screened.
            replica.machine.hasLostReactions = true
            replica.paging.screen.copy = nil
            guard replica.admits(TimersDue(), by: .fifth) else { return [] }
            return [replica.machine.messageKeys.count, replica.paging.screen.copy?.messageKeys.count]
        }.get()
        #expect(counts == [1, 0])
        try await scene.finish()
    }
}
