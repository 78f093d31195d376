import ClusterModel

/// The entries of an inbox whose messages a count has found read, deleted or out of sight. Later counts skip them.
///
/// They are not marked as read, because "Mark as unread" brings them back.
struct SettledEntries: Sendable, Equatable {
    /// Rises when a read marker moves back. A count that began earlier may no longer be true.
    var generation: UInt64 = 0
    /// All entries up to this number are settled, except those in `open`.
    var through: UInt64 = 0
    /// Ascending.
    var open: [UInt64] = []
}

extension SettledEntries: Wire {
    /// `generation var · through var · [var]`, the steps between the open numbers.
    func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.generation)
        writer.writeVariable(self.through)
        writer.writeCount(self.open.count)
        for (before, number) in zip([0] + self.open, self.open) { writer.writeVariable(number - before) }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.init(generation: try reader.readVariable(), through: try reader.readVariable())
        for _ in 0..<(try reader.readCount(bytesEach: 1, max: Int(ListNotifications.limitMax))) {
            let (before, step) = (self.open.last ?? 0, try reader.readVariable())
            guard step > 0, step <= self.through - before else { throw .invalid("settled entries") }
            self.open.append(before + step)
        }
    }
}

extension Inbox {
    /// The entries that are neither marked as read nor settled, oldest first.
    var open: [UInt64] {
        let known = self.settled ?? SettledEntries()
        return known.open.filter(self.isUnread) + self.unread(after: known.through)
    }

    /// - Returns: whether anything has changed.
    mutating func settle(_ numbers: Set<UInt64>, generation: UInt64) -> Bool {
        let (known, open) = (self.settled ?? SettledEntries(), self.open)
        guard generation == known.generation, let newest = open.last(where: numbers.contains) else { return false }
        let through = max(known.through, newest)
        self.settled = SettledEntries(
            generation: generation, through: through, open: open.filter { $0 <= through && !numbers.contains($0) })
        return true
    }

    /// - Returns: whether any entry was settled.
    mutating func reopen() -> Bool {
        let known = self.settled ?? SettledEntries()
        self.settled = SettledEntries(generation: known.generation &+ 1)
        return known.through > 0
    }
}
