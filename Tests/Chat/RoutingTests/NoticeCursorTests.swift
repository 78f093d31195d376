import ChatModel
import ClusterModel
import Testing

@testable import Routing

@Suite struct NoticeCursorTests {
    private func end(of index: UInt64) -> NoticePosition { NoticePosition(.founding, LogIndex(index)) }

    private func notice(_ index: UInt64, after previous: UInt64) -> LoggedNotice {
        LoggedNotice(
            shard: ShardID(1), previous: self.end(of: previous), position: self.end(of: index),
            user: UserID(high: 1, low: 1), notice: .settingsUpdated)
    }

    private func mark(floor: UInt64, last: UInt64, applied: UInt64) -> NoticeMark {
        NoticeMark(
            shard: ShardID(1), floor: self.end(of: floor), last: self.end(of: last), applied: self.end(of: applied))
    }

    private func cursor(at index: UInt64) -> NoticeCursor {
        var cursor = NoticeCursor()
        cursor.skip(to: self.mark(floor: index, last: index, applied: index))
        return cursor
    }

    @Test func `notices pass once and in order, and a hole is asked for once in a round`() {
        var cursor = self.cursor(at: 1)
        let (first, second, third) = (self.notice(3, after: 1), self.notice(5, after: 3), self.notice(8, after: 5))
        let verdicts = [second, third, first, first, second, third, second].map { cursor.take($0) }
        #expect(verdicts == [.askAgain, .drop, .deliver, .drop, .deliver, .deliver, .drop])
    }

    @Test func `a mark moves the cursor only over entries without notices`() {
        var cursor = self.cursor(at: 5)
        let marks = [self.mark(floor: 1, last: 4, applied: 9), self.mark(floor: 1, last: 10, applied: 12)]
        let skipped = marks.map { cursor.take($0) }
        #expect(skipped == [false, false])
        #expect(cursor.position == self.end(of: 9))
    }

    @Test func `notices that no replica has are reported once`() {
        var cursor = self.cursor(at: 5)
        _ = cursor.take(self.mark(floor: 20, last: 20, applied: 25))
        let gaps = (0..<6).map { _ in cursor.endRound() }
        #expect(gaps == [false, false, true, false, false, false])
        #expect(cursor.position == self.end(of: 25))
    }

    @Test func `a restarted replica causes no gap while another has the notices`() {
        var cursor = self.cursor(at: 5)
        _ = cursor.take(self.mark(floor: 20, last: 20, applied: 25))
        let verdict = cursor.take(self.notice(7, after: 2))
        _ = cursor.take(self.mark(floor: 1, last: 7, applied: 25))
        let gaps = (0..<6).map { _ in cursor.endRound() }
        #expect(verdict == .deliver)
        #expect(!gaps.contains(true))
    }

    @Test func `a forced group's notices pass although their indices are lower`() {
        var cursor = self.cursor(at: 50)
        let forced = LoggedNotice(
            shard: ShardID(1), previous: self.end(of: 30),
            position: NoticePosition(GroupIncarnation.founding.next(), LogIndex(41), ordinal: 0),
            user: UserID(high: 1, low: 1), notice: .settingsUpdated)
        let verdict = cursor.take(forced)
        #expect(verdict == .deliver)
    }

    @Test func `a source is replaced only if it stays behind another replica`() {
        let other = NodeID(high: 0, low: 2)
        var stuck = SourceProgress(applied: self.end(of: 5))
        stuck.replicaReached(self.end(of: 9), on: other)
        var healthy = stuck
        healthy.sourceReached(self.end(of: 9))
        let ofStuck: [NodeID?] = (0..<3).map { _ in stuck.endRound()?.node }
        let ofHealthy: [NodeID?] = (0..<3).map { _ in healthy.endRound()?.node }
        #expect(ofStuck == [nil, nil, other])
        #expect(ofHealthy == [nil, nil, nil])
    }

    @Test func `notices, marks and requests for them survive the wire`() throws {
        let node = NodeID(high: 0, low: 2)
        let items: [FeedItem] = [
            .logged(self.notice(3, after: 1)), .mark(self.mark(floor: 1, last: 2, applied: 3)), .ended(ShardID(4)),
        ]
        #expect(try FeedBatch(encoded: FeedBatch(from: node, items: items).encoded).items == items)
        let changes: [InterestChange] = [
            .notices(ShardID(1), after: self.end(of: 3), follows: true),
            .notices(ShardID(2), after: nil, follows: false),
        ]
        let bytes = InterestBatch(from: node, changes: changes).encoded
        #expect(try InterestBatch(encoded: bytes).encoded == bytes)
    }
}
