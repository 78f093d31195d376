import ChatModel
import ClusterModel
import Testing

@testable import Replication

@Suite struct RecentNoticesTests {
    private let anna = UserID(high: 1, low: 1)

    private func end(of index: UInt64) -> NoticePosition { NoticePosition(.founding, LogIndex(index)) }

    private func notices(after index: UInt64) -> RecentNotices {
        RecentNotices(shard: ShardID(1), after: self.end(of: index), shardCount: 1_024)
    }

    @Test func `replicas that started at different entries give a notice the same position`() {
        var (early, late) = (self.notices(after: 1), self.notices(after: 6))
        _ = early.append(.settingsUpdated, for: self.anna, in: self.end(of: 3))
        for ordinal: UInt32 in 0..<3 {
            let one = early.append(.settingsUpdated, for: self.anna, in: self.end(of: 7))
            let other = late.append(.settingsUpdated, for: self.anna, in: self.end(of: 7))
            #expect(one.position == NoticePosition(.founding, LogIndex(7), ordinal: ordinal))
            #expect(other.position == one.position)
        }
    }

    @Test func `a replica repeats from the middle of an entry`() {
        var recent = self.notices(after: 1)
        let first = recent.append(.settingsUpdated, for: self.anna, in: self.end(of: 2))
        let second = recent.append(.notificationsRead, for: self.anna, in: self.end(of: 2))
        #expect(second.previous == first.position)
        #expect(recent.notices(after: first.position) == [second])
        #expect(recent.notices(after: self.end(of: 2)).isEmpty)
    }

    @Test func `large notices push out older ones, and the mark says so`() {
        var recent = self.notices(after: 1)
        let large = UserNotice.surfaceChanged(frame: [UInt8](repeating: 32, count: 40_000))
        let first = recent.append(large, for: self.anna, in: self.end(of: 2))
        let second = recent.append(large, for: self.anna, in: self.end(of: 3))
        #expect(recent.mark(applied: self.end(of: 3)).floor == first.position)
        #expect(recent.notices(after: self.end(of: 1)).isEmpty)
        #expect(recent.notices(after: first.position) == [second])
    }
}
