import ClusterModel
import Testing

@testable import BackupArchive

@Suite struct TimelineTests {
    private static let hour: Int64 = 3_600

    /// Writes points while the clock shows these seconds, and returns the seconds at which a reader finds them.
    private func read(_ clock: [Int64], now: Int64) -> [Double] {
        var names = [PointName(time: moment(clock[0]), rangeStart: moment(clock[0]))]
        for second in clock.dropFirst() {
            names.append(names[names.count - 1].next(at: moment(second), isAfterGap: false))
        }
        let timeline = Timeline(names.shuffled(), now: moment(now))
        #expect(timeline.names == names)
        return timeline.times.map { Double($0.milliseconds - moment(0).milliseconds) / 1_000 }
    }

    @Test(arguments: [Int64(100), 100_000])
    func `points from a clock that was ahead come before its correction`(now: Int64) {
        #expect(
            self.read([0, 10, Self.hour + 20, Self.hour + 30, 40, 50], now: now) == [0, 10, 39.998, 39.999, 40, 50])
    }

    @Test func `the true time passes the points of a clock that was ahead`() {
        let clock = [0, Self.hour + 10, 20, Self.hour, Self.hour + 20]
        #expect(self.read(clock, now: 100_000) == [0, 19.999, 20, 3_600, 3_620])
    }

    @Test func `a clock that was ahead from the first point is corrected`() {
        #expect(self.read([Self.hour, Self.hour + 10, 20], now: 30) == [19.998, 19.999, 20])
    }

    @Test func `a clock that is behind does not move the points before it`() {
        #expect(self.read([0, 10, 20 - Self.hour, 30 - Self.hour], now: 40) == [0, 10, 10.001, 10.002])
        #expect(self.read([0, 10, 20 - Self.hour, 30 - Self.hour, 40], now: 50) == [0, 10, 39.998, 39.999, 40])
        // The long pause before is no jump, because the one after fits better.
        #expect(self.read([-90_000, 0, 10 - Self.hour, 20], now: 30) == [-90_000, 0, 19.999, 20])
    }

    @Test func `a clock that was ahead and then behind moves no right point`() {
        #expect(self.read([0, 10, 900_000, -900_000, 40], now: 50) == [0, 10, 39.998, 39.999, 40])
    }

    @Test func `times rise whatever the clock did`() {
        for _ in 0..<500 {
            let clock = (0..<12).map { _ in Int64.random(in: -20...20) }
            let times = self.read(clock, now: .random(in: -20...20))
            #expect(zip(times, times.dropFirst()).allSatisfy { $0 < $1 }, "\(clock)")
        }
    }

    @Test func `after a correction a time finds its state, and the last point is the last one written`() async throws {
        let test = TestArchive()
        var writer = try await test.writer()
        try await writer.base(index: 0, at: 0)
        for (index, second): (UInt64, Int64) in [(1, 10), (2, 3_000_000), (3, 30), (4, 40)] {
            try await writer.append(entries(index...index))
            try await writer.point(at: second)
            writer = try await test.writer()
        }
        for (second, count): (Int64?, Int) in [(20, 1), (35, 3), (4_000_000, 4), (nil, 4)] {
            #expect(try await test.contents(at: second).entries.count == count)
        }
        let times = try await test.reader.pointTimes()
        let misdated = try await test.reader.point(at: times[1])
        #expect(misdated.time == times[1] && misdated.clockTime == moment(3_000_000))
    }
}
