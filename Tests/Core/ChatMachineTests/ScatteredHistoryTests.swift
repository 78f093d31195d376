import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

/// Pages of a channel whose messages lie between thousands of joins.
@Suite struct ScatteredHistoryTests {
    private static let messages: [UInt64] = [2, 3, 256, 257, 1_024, 5_000, 5_001, 5_121]
    private static let reply: UInt64 = 5_001

    private func index(messages: [UInt64] = Self.messages, head: UInt64 = 6_000) -> MessageIndex {
        var index = MessageIndex()
        for seq in 1...head {
            index.append(
                MessageIndex.Mark(
                    author: messages.contains(seq) ? user(ada) : nil, at: Timestamp(milliseconds: Int64(seq)),
                    root: seq == Self.reply ? 2 : nil))
        }
        return index
    }

    @Test(arguments: [0, 2, 256, 300, 5_121, 6_000] as [UInt64]) func `pages have the nearest messages`(floor: UInt64) {
        var index = self.index()
        index.trim(through: floor)
        let kept = Self.messages.filter { $0 > floor && $0 != Self.reply }
        #expect(index.mainLog(.newest, limit: 3) == kept.suffix(3))
        for seq in [0, 1, 6_000, 6_001, .max] + Self.messages.flatMap({ [$0 - 1, $0, $0 + 1] }) {
            #expect(index.mainLog(.before(seq), limit: 3) == kept.filter { $0 < seq }.suffix(3))
            #expect(index.mainLog(.after(seq), limit: 3) == Array(kept.filter { $0 > seq }.prefix(3)))
        }
        #expect(index.lastMainTime?.milliseconds == kept.last.map { Int64($0) })
    }

    @Test func `the projection reads only the rows that have the messages`() {
        let index = self.index()
        #expect(
            index.request(of: general, .newest, limit: 4, head: 6_000)
                == .scatteredMessages(general, seqs: [1_024, 5_000, 5_001, 5_121], head: 6_000))
        // It would look for more up to the end.
        #expect(
            index.request(of: general, .after(5_120), limit: 4, head: 6_000)
                == .scatteredMessages(general, seqs: [5_121], head: 6_000))
    }

    @Test func `neighbouring messages are read in one pass`() {
        let index = self.index(messages: Array(2...100), head: 100)
        #expect(
            index.request(of: general, .newest, limit: 50, head: 100)
                == .messages(general, .newest, limit: 50, head: 100))
    }

    @Test func `one's own messages count as read across joins`() {
        #expect(self.index().ownEnd(of: user(ada), after: 1, firstThread: 0) == 5_121)
        #expect(self.index().ownMessages(of: user(ada), after: 3) == 5)
    }
}
