import NIOCore
import Testing

@testable import Routing

@Suite struct BulkPaceTests {
    private func time(_ milliseconds: Int64) -> NIODeadline { .uptimeNanoseconds(0) + .milliseconds(milliseconds) }

    /// How many effects for `people` each may begin.
    private func fill(_ pace: inout BulkPace, _ people: Int, backlog: Int = 0, at milliseconds: Int64) -> [UInt64] {
        var tickets: [UInt64] = []
        while tickets.count < 100, pace.hasRoom(for: people, backlog: backlog, at: self.time(milliseconds)) {
            tickets.append(pace.begin(people, at: self.time(milliseconds)))
        }
        return tickets
    }

    @Test(arguments: [(300, 0, 3), (1_000, 0, 1), (5_000, 0, 1), (1_000, 2_500, 3)])
    func `a thousand inboxes are written at a time, and more with a backlog`(people: Int, backlog: Int, count: Int) {
        var pace = BulkPace()
        let tickets = self.fill(&pace, people, backlog: backlog, at: 0)
        #expect(tickets.count == count)
    }

    @Test(arguments: [(10, 20), (200, 250)] as [(Int64, Int64)])
    func `an effect is followed by a rest of its own length, up to a limit`(took: Int64, next: Int64) {
        var pace = BulkPace()
        let ticket = pace.begin(1_000, at: self.time(0))
        pace.finish(ticket, at: self.time(took))
        #expect(pace.nextEnd == self.time(next))
        let counts = [next - 1, next].map { self.fill(&pace, 1_000, at: $0).count }
        #expect(counts == [0, 1])
    }

    @Test func `a target that does not answer loses its share`() {
        var pace = BulkPace()
        let counts = [0, 499, 500].map { self.fill(&pace, 1_000, at: $0).count }
        #expect(counts == [1, 0, 1])
    }
}
