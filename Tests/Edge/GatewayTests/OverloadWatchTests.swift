import ChatModel
import ClusterModel
import Testing

@testable import Gateway

@Suite struct OverloadWatchTests {
    private func second(waits: Bool = true, use: Double = 1, inProgress: Int = 0) -> OverloadWatch.Sample {
        var sample = OverloadWatch.Sample(length: .seconds(1), requests: RequestTally())
        (sample.lacksProcessors, sample.processorUse) = (waits, use)
        for _ in 0..<inProgress { sample.requests.add("GET /v1/messages", from: nil, took: .seconds(1)) }
        return sample
    }

    /// What is logged, by second. `runs` alternates between busy and calm seconds.
    private func reports(_ runs: [Int]) -> [Int: OverloadWatch.Report] {
        var (watch, reports) = (OverloadWatch(), [Int: OverloadWatch.Report]())
        let seconds = runs.enumerated().flatMap { Array(repeating: $0.offset % 2 == 0, count: $0.element) }
        for (time, isBusy) in seconds.enumerated() { reports[time + 1] = watch.take(self.second(waits: isBusy)) }
        return reports
    }

    @Test func `a burst is not reported, and an overload once a minute`() {
        #expect(self.reports([6, 10, 6, 10]).isEmpty)
        #expect(self.reports([100, 20]) == [7: .overloaded, 67: .overloaded, 107: .recovered])
        #expect(self.reports([10, 10, 10, 10]) == [7: .overloaded, 17: .recovered])
    }

    @Test func `bursts that keep getting reads refused are one overload`() {
        var (watch, reports) = (OverloadWatch(), [Int: OverloadWatch.Report]())
        for time in 0..<50 {
            var sample = self.second(waits: false, use: 0.3)
            sample.refusedReads = time <= 32 && time % 4 == 0
            reports[time] = watch.take(sample)
        }
        #expect(reports == [8: .overloaded, 38: .recovered])
    }

    @Test func `half load, background work and slow clients are no overload`() {
        #expect(!self.second(use: 0.5, inProgress: 1).isBusy)
        #expect(!self.second(waits: false, inProgress: 50).isBusy)
        #expect(self.second(use: 0.3, inProgress: 10).isBusy)
    }

    @Test func `the busiest sender is found among very many`() {
        var tally = RequestTally()
        let bot = UserID(high: 9, low: 9)
        for number in UInt64(1)...20_000 {
            tally.add("socket read", from: .user(UserID(high: 1, low: number)), took: .zero)
            if number % 100 == 0 { tally.add("POST /v1/messages", from: .user(bot), took: .seconds(1)) }
        }
        #expect(tally.senders.count <= RequestTally.sendersMax)
        #expect(tally.busiestSenders.hasPrefix("\(bot) (200), "))
        #expect(tally.busiestRoutes == "POST /v1/messages (200), socket read (20000)")
    }
}
