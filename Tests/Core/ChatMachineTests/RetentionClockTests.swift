import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

/// What is deleted does not come back: retention follows time as it passes, not what one leader says of it.
@Suite struct RetentionClockTests {
    private static let hour: Int64 = 3600 * 1000
    private static let day = 24 * hour

    private func keeping(days: UInt32, rules: FeatureVersion = .second) -> Rig {
        var rig = Rig.withRooms(rules: rules)
        rig.apply(UpdateChannel(general, ChannelPatch(retentionDays: .set(days)), by: actor(ada), nil))
        for _ in 1...5 { rig.apply(PostMessage(general, content("kept"), by: actor(ada), nil)) }
        return rig
    }

    private func floor(_ rig: Rig) -> UInt64? { rig.machine.channels[general]?.index.floor }

    @Test(arguments: [2 * Self.day, 400 * Self.day, 3_650 * Self.day], [7, 30] as [UInt32])
    func `a clock that is years ahead deletes nothing, and what was written by it goes in its turn`(
        error: Int64, days: UInt32
    ) throws {
        var rig = self.keeping(days: days)
        rig.idle(hours: 5)
        rig.pass(milliseconds: error)
        for _ in 1...3 {
            rig.apply(TimersDue())
            rig.apply(PostMessage(general, content("ahead"), by: actor(ada), nil))
            rig.pass(milliseconds: 1000)
        }
        #expect(self.floor(rig) == 0)
        #expect(try rig.restored() == rig.machine)
        rig.pass(milliseconds: -error)
        let right = try #require(rig.apply(PostMessage(general, content("right"), by: actor(ada), nil)).event)
        #expect(right.at == rig.now)
        #expect(try rig.restored() == rig.machine)
        rig.idle(hours: Int(days) * 24 - 6)
        #expect(self.floor(rig) == 0)
        rig.idle(hours: 48)
        #expect(self.floor(rig) == right.seq && rig.machine.nextTimer == nil)
        #expect(try rig.restored() == rig.machine)
    }

    @Test(arguments: [1, 7, 29] as [UInt32])
    func `a month in which nobody says anything delays nothing`(days: UInt32) throws {
        var rig = self.keeping(days: days)
        rig.idle(hours: Int(days) * 24)
        #expect(self.floor(rig) == 0)
        rig.idle(hours: 24)
        #expect(rig.machine.channels[general]?.index.isEmpty == true)
        rig.idle(hours: (30 - Int(days)) * 24)
        #expect(rig.machine.steadyClock == rig.now && rig.machine.clock == rig.now)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a cluster that was off over a weekend is up to date at once`() throws {
        var rig = self.keeping(days: 1)
        rig.pass(milliseconds: 3 * Self.day)
        rig.apply(TimersDue())
        #expect(rig.machine.channels[general]?.index.isEmpty == true)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a cluster that was off for a month catches up at twice the speed`() throws {
        var rig = self.keeping(days: 7)
        rig.pass(milliseconds: 30 * Self.day)
        rig.apply(TimersDue())
        #expect(self.floor(rig) == 0)
        // Three of the eight days are believed at once; the other five pass in two and a half.
        rig.idle(hours: 48)
        #expect(self.floor(rig) == 0)
        rig.idle(hours: 24)
        #expect(rig.machine.channels[general]?.index.isEmpty == true)
        rig.idle(hours: 30 * 24)
        #expect(rig.machine.steadyClock == rig.machine.clock)
    }

    @Test func `what is set for a time of day follows the leader's clock`() {
        var rig = self.keeping(days: 30)
        let reminder = Reminder(
            id: ReminderID(high: 9, low: 1), message: MessageID(channel: general, seq: 4),
            text: "",
            at: rig.now.advanced(byMilliseconds: 20 * Self.day))
        rig.apply(SetReminder(user(ada), reminder))
        let due = rig.machine.timers.first?.due
        rig.pass(milliseconds: 21 * Self.day)
        rig.apply(TimersDue())
        #expect(due == reminder.at && rig.machine.timers.isEmpty && self.floor(rig) == 0)
    }

    @Test func `entries of the first version delete by the log's time, as they did`() throws {
        var rig = self.keeping(days: 1, rules: .first)
        for _ in 1...3 {
            rig.pass(milliseconds: Self.day)
            rig.apply(TimersDue())
        }
        #expect(rig.machine.channels[general]?.index.isEmpty == true)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `an index knows how old its events are at least`() {
        var index = MessageIndex()
        let day = Self.day
        for time in [1, 2, 900, 901, 3, 4, 500, 5, 6] as [Int64] {
            index.append(MessageIndex.Mark(author: nil, at: Timestamp(milliseconds: time * 2 * day), root: nil))
        }
        func last(_ time: Int64) -> UInt64 { index.lastSeq(before: Timestamp(milliseconds: time * 2 * day)) }
        #expect([1, 2, 3, 4, 5, 6, 7, 1_000].map(last) == [0, 1, 2, 5, 6, 8, 9, 9])
        index.trim(through: 2)
        #expect(index.oldestTime == Timestamp(milliseconds: 3 * 2 * day) && index.setbacks.map(\.seq) == [5, 8])
        index.trim(through: 4)
        #expect(index.oldestTime == Timestamp(milliseconds: 3 * 2 * day) && index.setbacks.map(\.seq) == [8])
        index.trim(through: 9)
        #expect(index.oldestTime == nil && index.setbacks.isEmpty)
    }
}
