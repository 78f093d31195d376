import ClusterModel
import DequeModule

/// The idempotency keys of messages for 24 h: an entry of 40 bytes in the order of arrival and a table from key
/// to place, about 70 bytes a key together.
///
/// Not in it: the message. A repeat carries the same content, so `seq` and `at` make the event again.
struct MessageKeys: Sendable {
    struct Entry: Hashable, Sendable {
        let high: UInt64
        let low: UInt64
        let fingerprint: UInt64
        let seq: UInt64
        let at: Timestamp
    }
    static let lifeMilliseconds: Int64 = 24 * 3600 * 1000

    private var entries: Deque<Entry> = []
    /// Numbers of arrival modulo 2^32: fewer keys than that are ever remembered at once.
    private var numbers = KeySlots()
    private var firstNumber: UInt32 = 0
    /// Of events that a leader has dated ahead, and another one after it has set the log's time back.
    private var ahead: [Pair: Entry] = [:]
    /// None of them is older.
    private var aheadSince = Timestamp(milliseconds: .max)

    private struct Pair: Hashable, Sendable {
        let high: UInt64
        let low: UInt64
    }

    var count: Int { self.entries.count + self.ahead.count }

    /// How far one step of the log's time may bring keys towards their end.
    static let stepMillisecondsMax: Int64 = 10 * 60 * 1000

    /// Through when keys are forgotten after the log's time has risen from `last` to `now`.
    ///
    /// A day behind the log's time, as long as that rises as time does. Leaders whose clocks are wrong can take it
    /// through a day within seconds, so a single step counts ten minutes at most. What is missing then is made up for
    /// at twice the speed of the log's time: no key lives for less than half a day of anybody's clock, and a
    /// shard that is quiet at night has forgotten as much as others by noon.
    static func forgottenThrough(after forgotten: Timestamp, from last: Timestamp, to now: Timestamp) -> Timestamp {
        let wanted = now.advanced(byMilliseconds: -Self.lifeMilliseconds)
        guard last != .zero else { return wanted }
        let (step, overflow) = now.milliseconds.subtractingReportingOverflow(last.milliseconds)
        let counted = overflow || step > Self.stepMillisecondsMax / 2 ? Self.stepMillisecondsMax : 2 * step
        return min(wanted, forgotten.advanced(byMilliseconds: counted))
    }

    /// Steps up to this are counted as they are: the leader of a silent shard lets its time pass every hour.
    private static let steadyMillisecondsMax: Int64 = 2 * 3600 * 1000

    /// The same by the rules of the second version, in which time may leap and fall. It never falls itself.
    static func forgotten(after forgotten: Timestamp, from last: Timestamp, to now: Timestamp) -> Timestamp {
        let wanted = now.advanced(byMilliseconds: -Self.lifeMilliseconds)
        guard last != .zero else { return wanted }
        guard now > last else { return forgotten }
        let (step, overflow) = now.milliseconds.subtractingReportingOverflow(last.milliseconds)
        let isSteady = !overflow && step <= Self.steadyMillisecondsMax
        let counted = isSteady ? 2 * step : Self.stepMillisecondsMax
        return max(forgotten, min(wanted, forgotten.advanced(byMilliseconds: counted)))
    }

    subscript(key: StoredKey) -> Entry? {
        let number = self.numbers.number(ofHash: Self.hash(key.high, key.low)) { number in
            let entry = self.entries[Int(number &- self.firstNumber)]
            return entry.high == key.high && entry.low == key.low
        }
        if let number { return self.entries[Int(number &- self.firstNumber)] }
        return self.ahead.isEmpty ? nil : self.ahead[Pair(high: key.high, low: key.low)]
    }

    /// Brings near what a look for the key will touch.
    mutating func prefetch(_ key: StoredKey) { self.numbers.prefetch(hash: Self.hash(key.high, key.low)) }

    private static func hash(_ high: UInt64, _ low: UInt64) -> UInt64 {
        UInt64(bitPattern: Int64(PairHash.of(high, low, seed: 0)))
    }

    /// Remembers a key; entries come in the order of their time.
    ///
    /// - Precondition: it is not there yet.
    mutating func insert(_ key: StoredKey, seq: UInt64, at: Timestamp) {
        assert(self[key] == nil, "a key is remembered twice")
        let number = self.firstNumber &+ UInt32(truncatingIfNeeded: self.entries.count)
        self.numbers.insert(number, hash: Self.hash(key.high, key.low))
        self.entries.append(
            Entry(high: key.high, low: key.low, fingerprint: key.fingerprint, seq: seq, at: at))
    }

    /// The log's time has fallen. Entries stay in the order of their time: the later ones stand beside.
    mutating func setBack(to now: Timestamp) {
        while let last = self.entries.last, last.at > now {
            self.entries.removeLast()
            let number = self.firstNumber &+ UInt32(truncatingIfNeeded: self.entries.count)
            self.numbers.remove(number, hash: Self.hash(last.high, last.low))
            self.ahead[Pair(high: last.high, low: last.low)] = last
            self.aheadSince = min(self.aheadSince, last.at)
        }
    }

    /// Takes out single entries, wherever they stand. Rare: builds everything anew.
    mutating func removeAll(where isGone: (Entry) -> Bool) {
        let kept = self.entries.filter { !isGone($0) }
        let ahead = self.ahead.filter { !isGone($0.value) }
        self = MessageKeys()
        for entry in kept {
            let key = StoredKey(high: entry.high, low: entry.low, fingerprint: entry.fingerprint)
            self.insert(key, seq: entry.seq, at: entry.at)
        }
        self.ahead = ahead
        self.aheadSince = ahead.values.map(\.at).min() ?? Timestamp(milliseconds: .max)
    }

    mutating func remove(through horizon: Timestamp) {
        if self.aheadSince <= horizon {
            self.ahead = self.ahead.filter { $0.value.at > horizon }
            self.aheadSince = self.ahead.values.map(\.at).min() ?? Timestamp(milliseconds: .max)
        }
        while let first = self.entries.first, first.at <= horizon {
            self.entries.removeFirst()
            self.numbers.remove(self.firstNumber, hash: Self.hash(first.high, first.low))
            self.firstNumber &+= 1
        }
    }
}

extension MessageKeys: Equatable {
    private func has(_ entry: Entry) -> Bool {
        self[StoredKey(high: entry.high, low: entry.low, fingerprint: entry.fingerprint)] == entry
    }

    /// The same keys with the same answers; keys of one moment may stand in any order.
    static func == (left: MessageKeys, right: MessageKeys) -> Bool {
        left.count == right.count && left.entries.allSatisfy { right.has($0) }
            && left.ahead.values.allSatisfy { right.has($0) }
    }
}
