import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Testing

@testable import Routing

@Suite struct StreamTableTests {
    private let app = UserID(high: 1, low: 1)
    private let start = NIODeadline.uptimeNanoseconds(0)

    private func stream(_ seq: UInt64 = 1, by author: UserID? = nil) -> MessageStream {
        MessageStream(MessageID(channel: ChannelID(high: 2, low: 2), seq: seq), by: author ?? self.app)
    }

    @Test func partsMergeInAnyOrderAndAClockThatGoesBackReordersNothing() throws {
        var whole = self.stream()
        var parts: [MessageStream] = []
        for (word, time) in [("a", 50), ("b", 10), ("c", 90)] {
            let part = whole.addition(Array(word.utf8), at: Timestamp(milliseconds: Int64(time)))
            parts.append(try MessageStream(encoded: part.encoded))
            whole.merge(part)
        }
        #expect(whole.pieces.flatMap(\.bytes) == Array("abc".utf8))
        var copy = self.stream()
        for part in [parts[2], parts[0], parts[2]] { copy.merge(part) }
        #expect(copy.hasGaps)
        copy.merge(whole)
        #expect(copy == whole && !copy.hasGaps)
    }

    @Test func aClosedStreamStaysClosedAndHoldsNoText() {
        var stream = self.stream()
        let late = stream.addition([1], at: Timestamp(milliseconds: 1))
        for part in [late, stream.change(to: .closed), late, stream.change(to: .stopping)] { stream.merge(part) }
        #expect(stream.state == .closed && stream.pieces.isEmpty)
    }

    @Test func oneAppCannotFillTheTableAndIdleStreamsMakeRoom() {
        var table = StreamTable()
        func part(_ seq: UInt64, by author: UserID? = nil) -> MessageStream {
            self.stream(seq, by: author).addition(Array(repeating: 0, count: 400 << 10), at: Timestamp(milliseconds: 1))
        }
        let accepted = (1...30).filter { table.merge(part($0), at: self.start) }
        #expect(accepted == Array(1...20))
        let results = [part(1), part(40, by: UserID(high: 3, low: 3))].map { table.merge($0, at: self.start) }
        #expect(results == [false, true])
        table.expire(at: self.start + StreamTable.life)
        #expect(table[part(1).message] == nil)
        let hasRoom = table.merge(part(30), at: self.start + StreamTable.life)
        #expect(hasRoom)
    }
}
