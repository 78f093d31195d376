import ChatModel
import ClusterModel
import Placement
import Testing

@testable import ChatMachine

private let roomShard: ShardID = HoldRig.map.owner(of: .channel(HoldRig.open))

extension HoldRig {
    /// Messages are kept for a month, and the open channel's shard hears nothing more.
    fileprivate static func withStoppedShard() -> HoldRig {
        var rig = HoldRig()
        rig.apply(UpdateWorkspace(WorkspacePatch(retentionDays: .set(30)), by: Self.admin))
        rig.isDelayed = { HoldRig.map.owner(of: $0.target) == roomShard }
        return rig
    }

    fileprivate var waitingShards: [ShardID] {
        Self.map.shards.filter { self[.shard($0)].machine.awaitsRetentionChange(from: self.rigs[0].machine) }
    }
}

@Suite struct LateRetentionTests {
    @Test(arguments: [false, true])
    func `a shard waits for a longer period or a hold until it has it, also if the directory does not know that`(
        isHold: Bool
    ) {
        var rig = HoldRig.withStoppedShard()
        if isHold {
            rig.hold(HoldScope(channels: [HoldRig.open]))
        } else {
            rig.apply(UpdateWorkspace(WorkspacePatch(retentionDays: .set(365)), by: HoldRig.admin))
        }
        #expect(rig.waitingShards == [roomShard])
        let entries: [OutboxEntry] = rig.rigs[0].machine.outbox
        for entry in entries { rig[entry.target].apply(ApplyEffect(entry)) }
        #expect(rig.waitingShards.isEmpty)
    }

    @Test func `a shard does not wait for other settings`() {
        var rig = HoldRig.withStoppedShard()
        rig.apply(UpdateWorkspace(WorkspacePatch(editWindowSeconds: .set(600)), by: HoldRig.admin))
        #expect(!rig.rigs[0].machine.outbox.isEmpty)
        #expect(rig.waitingShards.isEmpty)
    }
}
