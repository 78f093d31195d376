import ClusterModel
import Foundation
import JSON
import Testing

@testable import BackupArchive

/// The points of a writer that expires after each one, with a `keep` of seven days.
private struct History {
    let retention: LongRetention
    private(set) var names: [PointName] = []
    /// The true time, which starts at 2027-01-01T03:00:00Z.
    private(set) var now = Timestamp(milliseconds: 1_798_772_400_000)
    private(set) var trueTimes: [PointName: Timestamp] = [:]
    var clockErrorHours: Int64 = 0
    private var ages = PointAges()

    init(days: Int = 0, months: Int = 0) { self.retention = LongRetention(days: days, months: months) }

    /// Points at 03:00, 09:00, 15:00 and 21:00.
    mutating func work(days: Int) {
        for _ in 0..<days * 4 {
            self.point()
            self.wait(seconds: 6 * 3_600)
        }
    }

    mutating func point() {
        let time = self.now.advanced(byMilliseconds: self.clockErrorHours * 3_600_000)
        let name = self.names.last?.next(at: time, isAfterGap: false) ?? PointName(time: time, rangeStart: time)
        self.names.append(name)
        self.trueTimes[name] = self.now
        self.ages.advance(by: .zero, last: name)
    }

    mutating func wait(seconds: Int64, isRunning: Bool = true) {
        self.now = self.now.advanced(byMilliseconds: seconds * 1_000)
        guard isRunning else { return }
        self.ages.advance(by: .seconds(seconds), last: self.names.last)
        guard let horizon = self.ages.horizon(keep: .seconds(7 * 86_400)),
            let index = self.names.lastIndex(where: { $0 <= horizon })
        else { return }
        let retained = self.retention.points(among: self.names, before: index, ages: self.ages)
        self.ages.forget(before: self.names[index], except: retained)
        self.names = retained + self.names[index...]
    }

    var markCount: Int { self.ages.marks.count }

    /// Month, day and hour at which the points were really written.
    var dates: [String] {
        self.names.compactMap { self.trueTimes[$0] }.map { String(CalendarTime($0).text.dropFirst(5).prefix(8)) }
    }
}

@Suite struct LongRetentionTests {
    private let test = TestArchive()
    private static let day: Int64 = 86_400

    // MARK: Which points

    @Test func `the last points of days and months stay, and no others`() {
        var history = History(days: 10, months: 2)
        history.work(days: 140)
        #expect(history.dates.last == "05-20T21")
        #expect(
            Array(history.dates.prefix(7)) == [
                "03-31T21", "04-30T21", "05-10T21", "05-11T21", "05-12T21", "05-13T21", "05-14T03",
            ])
        #expect(history.markCount == history.names.count)
    }

    @Test func `days that are within the retention anyway add nothing`() {
        var (daily, plain) = (History(days: 7), History())
        daily.work(days: 20)
        plain.work(days: 20)
        #expect(daily.dates == plain.dates)
        #expect(plain.dates.first == "01-14T03")
    }

    @Test func `an idle cluster keeps the state of each day, and loses older ones in time`() {
        var history = History(days: 30)
        history.work(days: 3)
        for _ in 0..<60 { history.wait(seconds: Self.day) }
        #expect(history.dates == ["01-03T21"])
        history.work(days: 20)
        #expect(history.dates.first == "01-03T21")
        history.work(days: 12)
        #expect(history.dates.first?.hasPrefix("03-") == true)
    }

    @Test func `days without a writer cost no point`() {
        var history = History(days: 10)
        history.work(days: 12)
        history.wait(seconds: 400 * Self.day, isRunning: false)
        let before = history.dates
        history.point()
        history.wait(seconds: 60)
        #expect(Array(history.dates.dropLast()) == before)
    }

    @Test(arguments: [1, 24, 72, 480, 720, 87_600, -1, -24, -72, -480, -720, -87_600] as [Int64])
    func `a wrong clock costs no point, and a restore finds each by its true time`(hours: Int64)
        throws
    {
        var (right, wrong) = (History(days: 14, months: 3), History(days: 14, months: 3))
        func both(_ step: (inout History) -> Void) {
            step(&right)
            step(&wrong)
        }
        both { $0.work(days: 100) }
        for error in [0, hours, hours, 0] {
            wrong.clockErrorHours = error
            both {
                $0.point()
                $0.wait(seconds: 30)
            }

            if error != 0 { both { $0.wait(seconds: 3_600) } }
        }
        for _ in 0..<12 {
            both { $0.work(days: 5) }
            #expect(Set(right.dates).isSubset(of: wrong.dates))
            // A clock that was wrong by less than it stayed wrong leaves no trace.
            guard abs(hours) > 2 else { continue }
            let timeline = Timeline(wrong.names, now: wrong.now)
            for name in right.names where CalendarTime(name.time).text.contains("T21") {
                let index = try #require(timeline.times.lastIndex { $0 <= name.time })
                #expect(wrong.trueTimes[timeline.names[index]] == name.time)
            }
        }
        both { $0.work(days: 140) }
        #expect(right.dates == wrong.dates)
    }

    // MARK: Their objects

    /// One chain with a file of its own and two points on each of five days.
    private func fiveDays() async throws -> ArchiveWriter {
        let writer = try await self.test.writer(claim: self.test.claim())
        for day: Int64 in 0..<5 {
            try await writer.base([UInt8(day)], index: UInt64(day), at: day * Self.day)
            try await writer.keep("file \(day)", "always")
            try await writer.point(at: day * Self.day + 10)
            try await writer.append(entries(UInt64(day + 1)...UInt64(day + 1)))
            try await writer.point(at: day * Self.day + 20)
            // No daily point needs this chain.
            try await writer.base([9], index: UInt64(day + 1), at: day * Self.day + 30)
            try await writer.keep("brief \(day)")
        }
        try await writer.point(at: 4 * Self.day + 40)
        return writer
    }

    private func expire(_ writer: ArchiveWriter, days: Int) async throws {
        let horizon = PointName(time: moment(5 * Self.day), rangeStart: .zero)
        _ = try await writer.expire(before: horizon, retention: LongRetention(days: days)) { _ in [] }
        try await writer.saveNotes()
    }

    @Test func `a daily point keeps its chain and its files, and nothing between them`() async throws {
        let writer = try await self.fiveDays()
        for _ in 0..<2 { try await self.expire(writer, days: 2) }
        let times = [2 * Self.day + 20, 3 * Self.day + 20, 4 * Self.day + 40].map(moment)
        #expect(try await self.test.reader.ranges().map(\.from) == times)
        #expect(try await self.test.reader.ranges().map(\.to) == times)
        #expect(try await self.test.contents(at: 3 * Self.day).base == [2])
        #expect(try await self.test.contents(at: 3 * Self.day).entries == entries(3...3))
        #expect(try self.test.paths("/bases/").count == 6)
        for name in ["file 2", "file 3", "always", "brief 4"] { #expect(try await self.test.has(name), "\(name)") }
        for name in ["file 1", "file 4", "brief 2", "brief 3"] { #expect(try await !self.test.has(name), "\(name)") }

        try await self.expire(writer, days: 0)
        #expect(try self.test.paths("/bases/").count == 2)
        #expect(try await !self.test.has("file 3"))
    }

    @Test func `only a lower option deletes daily points, and only after half of the retention`() async throws {
        let first = try await self.fiveDays()
        let (keep, wanted) = (TestArchive.keep, LongRetention.Request(days: 30))
        var start = ContinuousClock.now
        for step in [0, 1.1] { try await first.expire(at: start + keep * step, retention: wanted) { _ in [] } }
        let count = try self.test.paths("/points/").count
        #expect(count == 5)

        /// Each call is another writer, which runs for so many times `keep`.
        func run(for part: Double, _ retention: LongRetention.Request = .init(days: 0)) async throws -> String? {
            let writer = try await self.test.writer(claim: self.test.claim())
            start = .now
            for step in [0, part] { try await writer.expire(at: start + keep * step, retention: retention) { _ in [] } }
            return await writer.retentionWarning
        }
        #expect(try await run(for: 0.6, .init()) == nil)
        #expect(try await run(for: 0.3)?.contains("--backup-keep-daily 30 --backup-keep-monthly 0") == true)
        #expect(try await run(for: 0, wanted) == nil)
        #expect(try await run(for: 0.3) != nil)
        #expect(try self.test.paths("/points/").count == count)
        #expect(try await run(for: 0.3) == nil)
        #expect(try self.test.paths("/points/").count == 1)
    }

    @Test func `a damaged daily point keeps its chain, so that a copy can repair it`() async throws {
        let writer = try await self.fiveDays()
        try await self.expire(writer, days: 3)
        // The newest is listed first.
        let path = try self.test.paths("/points/")[1]
        try flipBit(path)
        try await self.expire(writer, days: 2)
        #expect(try await !self.test.has("file 1"))
        try flipBit(path)
        #expect(try await self.test.contents(at: 4 * Self.day).base == [3])
        #expect(try await self.test.has("file 3"))
    }
}
