import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct RetentionCostTests {
    /// The events that each command deletes, in channels of 7,000 events.
    private func trimmed(channels count: UInt64, rules: FeatureVersion) throws -> [UInt64] {
        var rig = Rig.withRooms(rules: rules)
        let ids = (100..<100 + count).map(channel)
        for id in ids {
            rig.create(id, "c\(id.low)", .public)
            let first = try #require(rig.machine.head(of: id))
            for _ in first + 1..<7_000 {
                rig.machine.channels[id]?.index.append(MessageIndex.Mark(author: user(ada), at: rig.now, root: nil))
            }
            rig.machine.channels[id]?.record.seq = 6_999
            rig.apply(UpdateChannel(id, ChannelPatch(retentionDays: .set(1)), by: actor(ada), nil))
        }
        rig.now = try #require(rig.machine.nextTimer)
        #expect(rig.machine.hasOnlyRetentionDue(at: rig.now))
        #expect(!rig.machine.hasOnlyRetentionDue(at: rig.now.advanced(byMilliseconds: -1)))
        func floors() -> UInt64 { ids.reduce(0) { $0 + (rig.machine.channels[$1]?.index.floor ?? 0) } }
        var steps: [UInt64] = []
        for _ in 0..<20 where rig.machine.nextTimer != nil {
            let before = floors()
            rig.apply(TimersDue())
            steps.append(floors() - before)
        }
        return steps
    }

    @Test func `a command deletes as much with ten times the channels`() throws {
        #expect(try self.trimmed(channels: 3, rules: .fifth) == [21_000])
        #expect(try self.trimmed(channels: 30, rules: .fifth) == Array(repeating: 21_000, count: 10))
    }

    @Test func `commands of the fourth version delete what they did`() throws {
        #expect(try self.trimmed(channels: 6, rules: .fourth) == [42_000])
    }
}
