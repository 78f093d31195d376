import ClusterModel

/// The idempotency keys with which a session's refresh tokens were used, as hashes.
package struct RefreshKeys: Hashable, Sendable {
    /// An open client needs more than a day for so many refreshes.
    package static let countMax: Int = 128

    /// That of the last refresh, in full, because it gives a token.
    private var last: UInt64
    /// One for each refresh, newest first; zero for one without a key. They only keep a late retry from ending the
    /// session, so a few bits are enough.
    private var marks: [UInt16]

    package init() {
        self.last = 0
        self.marks = []
    }

    /// Whether no remembered refresh had a key.
    package var isEmpty: Bool { self.marks.allSatisfy { $0 == 0 } }

    package mutating func noteRefresh(with key: UInt64?) {
        self.last = key ?? 0
        self.marks.insert(key.map(Self.mark) ?? 0, at: 0)
        if self.marks.count > Self.countMax { self.marks.removeLast() }
    }

    /// - Parameter age: 1 for the token that the last refresh has used.
    package func wasUsed(_ key: UInt64, age: UInt64) -> Bool {
        guard age >= 1, age <= UInt64(self.marks.count), self.marks[Int(age) - 1] == Self.mark(key) else {
            return false
        }
        return age > 1 || key == self.last
    }

    private static func mark(_ key: UInt64) -> UInt16 { max(UInt16(truncatingIfNeeded: key), 1) }
}

extension RefreshKeys: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.last)
        writer.writeCount(self.marks.count)
        for mark in self.marks { writer.write(mark) }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init()
        self.last = try reader.read(UInt64.self)
        let count: Int = try reader.readCount(bytesEach: 2, max: Self.countMax)
        for _ in 0..<count { self.marks.append(try reader.read(UInt16.self)) }
    }
}
