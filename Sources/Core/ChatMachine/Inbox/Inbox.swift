import ClusterModel

/// What an inbox is counted by: the numbers given, those forgotten, and which of the rest are unread.
///
/// The entries themselves are on disk only. The newest 1,000 are kept, so the unread ones are bits in a ring of 1,024;
/// an inbox that is read through holds no ring. Bulk entries (`NotificationKind.isBulk`) do not push out the others:
/// these are spared while they are unread, until 1,000 newer entries of their own sort are kept.
struct Inbox: Sendable, Equatable, Extensible {
    static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.settled, since: .seventh)]
    static let entriesMax: UInt64 = 1000
    private static let words = 16

    /// The number of the next entry; the first has 1.
    private(set) var next: UInt64 = 1
    /// Entries at or below it are gone, except those in `spared`.
    private(set) var floor: UInt64 = 0
    private(set) var unread: UInt32 = 0
    /// Bit `number % 1024`; empty when nothing is unread.
    private var ring: [UInt64] = []

    /// The bulk entries above the floor, as bits like those of `ring`; empty when there are none.
    private var bulkRing: [UInt64] = []
    /// Unread entries at or below the floor, ascending.
    private var spared: [UInt64] = []
    var settled: SettledEntries?

    init() {}

    /// An empty inbox whose entries were numbered up to `last`.
    init(emptyAfter last: UInt64) { (self.next, self.floor) = (last + 1, last) }

    /// No entry with a lower number is kept.
    var oldest: UInt64 { self.spared.first ?? self.floor + 1 }

    /// True for the numbers of the newest 1,000 entries.
    func holds(_ number: UInt64) -> Bool { number > self.floor && number < self.next }

    func isUnread(_ number: UInt64) -> Bool {
        if number <= self.floor { return self.spared.place(of: number, by: \.self).isPresent }
        guard self.holds(number), !self.ring.isEmpty else { return false }
        let (word, bit) = Self.place(of: number)
        return self.ring[word] & bit != 0
    }

    /// Numbers a new entry, which is unread.
    ///
    /// - Returns: its number, and those of the entries that made room for it.
    mutating func append(isBulk: Bool = false) -> (number: UInt64, dropped: [UInt64]) {
        let number = self.next
        var dropped: [UInt64] = []
        if number - 1 - self.floor >= Self.entriesMax {
            let leaving = self.floor + 1
            let isSpared = !Self.remove(leaving, from: &self.bulkRing) && self.isUnread(leaving)
            if Self.remove(leaving, from: &self.ring), !isSpared { self.unread -= 1 }
            if isSpared { self.spared.append(leaving) } else { dropped.append(leaving) }
            self.floor = leaving
        }
        self.next += 1
        Self.insert(number, into: &self.ring)
        if isBulk { Self.insert(number, into: &self.bulkRing) }
        self.unread += 1
        if self.spared.count > Self.count(self.bulkRing) {
            dropped.append(self.spared.removeFirst())
            self.unread -= 1
        }
        return (number, dropped)
    }

    /// - Returns: false when there was nothing to read.
    mutating func read(_ number: UInt64) -> Bool {
        guard self.isUnread(number) else { return false }
        if number <= self.floor {
            self.spared.removeAll { $0 == number }
        } else {
            Self.remove(number, from: &self.ring)
        }
        self.unread -= 1
        return true
    }

    /// The unread entries up to and with `number`, oldest first.
    func unread(through number: UInt64) -> [UInt64] {
        let spared = self.spared.filter { $0 <= number }
        guard !self.ring.isEmpty, number > self.floor else { return spared }
        return spared + (self.floor + 1...min(number, self.next - 1)).filter(self.isUnread)
    }

    /// The unread entries after `number`, oldest first.
    func unread(after number: UInt64) -> [UInt64] {
        let spared = self.spared.filter { $0 > number }
        guard !self.ring.isEmpty, number < self.next else { return spared }
        return spared + (max(number, self.floor) + 1..<self.next).filter(self.isUnread)
    }

    /// How many entries after `number` are unread.
    func unreadCount(after number: UInt64) -> Int {
        guard number > self.floor else { return Int(self.unread) - self.spared.count { $0 <= number } }
        guard self.unread > 0, number < self.next else { return 0 }
        return (number + 1..<self.next).count(where: self.isUnread)
    }

    private static func insert(_ number: UInt64, into ring: inout [UInt64]) {
        if ring.isEmpty { ring = Array(repeating: 0, count: Self.words) }
        let (word, bit) = Self.place(of: number)
        ring[word] |= bit
    }

    /// - Returns: whether the bit was set.
    @discardableResult
    private static func remove(_ number: UInt64, from ring: inout [UInt64]) -> Bool {
        let (word, bit) = Self.place(of: number)
        guard !ring.isEmpty, ring[word] & bit != 0 else { return false }
        ring[word] &= ~bit
        if ring.allSatisfy({ $0 == 0 }) { ring = [] }
        return true
    }

    private static func count(_ ring: [UInt64]) -> Int { ring.reduce(0) { $0 + $1.nonzeroBitCount } }

    private static func place(of number: UInt64) -> (word: Int, bit: UInt64) {
        (Int(number / 64 % UInt64(Self.words)), 1 << (number % 64))
    }
}

extension Inbox: Wire {
    /// `next var · floor var · ring [u64]`, the ring of 16 words or none. With bulk entries, their ring and the steps
    /// between the spared numbers follow.
    func encode(into writer: inout ByteWriter) {
        writer.write(fieldsOf: self, beforeVariable: self.next)
        writer.writeVariable(self.floor)
        writer.writeCount(self.ring.count)
        for word in self.ring { writer.write(word) }
        guard !self.bulkRing.isEmpty else { return }
        for word in self.bulkRing { writer.write(word) }
        writer.writeCount(self.spared.count)
        for (before, number) in zip([0] + self.spared, self.spared) { writer.writeVariable(number - before) }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        try reader.readFields().assign(to: &self)
        self.next = try reader.readVariable()
        self.floor = try reader.readVariable()
        // No log is so long that the numbers could run out.
        guard self.next < 1 << 62, self.next > self.floor, self.next - 1 - self.floor <= Self.entriesMax else {
            throw .invalid("inbox numbers")
        }
        let count = try reader.readCount(bytesEach: 8, max: Self.words)
        guard count == 0 || count == Self.words else { throw .invalid("inbox ring") }
        var bits = 0
        for _ in 0..<count {
            let word: UInt64 = try reader.read()
            bits += word.nonzeroBitCount
            self.ring.append(word)
        }
        self.unread = UInt32(bits)
        let kept = self.next == self.floor + 1 ? 0 : (self.floor + 1...self.next - 1).filter(self.isUnread).count
        guard kept == bits, count == 0 || bits > 0 else { throw .invalid("inbox ring") }
        guard !reader.isAtEnd else { return }
        for _ in 0..<Self.words { self.bulkRing.append(try reader.read()) }
        let bulk = Self.count(self.bulkRing)
        guard bulk > 0 else { throw .invalid("inbox ring") }
        for _ in 0..<(try reader.readCount(bytesEach: 1, max: bulk)) {
            let (before, step): (UInt64, UInt64) = (self.spared.last ?? 0, try reader.readVariable())
            guard step > 0, step <= self.floor - before else { throw .invalid("inbox numbers") }
            self.spared.append(before + step)
        }
        self.unread += UInt32(self.spared.count)
    }
}
