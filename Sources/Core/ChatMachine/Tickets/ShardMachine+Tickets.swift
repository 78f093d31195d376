// Decides which commands of a log entry take effect: each ticket does so at most once (decision 0025).

import ChatModel
import ClusterModel

/// One command of a log entry.
package struct EntryCommand: Sendable {
    package enum Verdict: Equatable, Sendable {
        case apply
        /// Its ticket was applied before, or its sender has given it up.
        case used
        /// The shard has seen a higher run of its sender.
        case superseded(by: TicketRun)
    }

    /// Where the binary form of its `LoggedCommand` stands in the entry.
    package let place: Range<Int>
    /// nil for a leader's own command, which is never sent twice, and before data version 6.
    package let ticket: Ticket?
    package fileprivate(set) var verdict: Verdict = .apply
}

/// What a shard remembers of one node's tickets.
struct UsedTickets: Equatable, Sendable, Wire {
    let run: TicketRun
    /// One range from 0, and more only while an earlier command is still on its way.
    var numbers: RangeSet<UInt64> = RangeSet()

    init(run: TicketRun) { self.run = run }

    func encode(into writer: inout ByteWriter) {
        writer.write(self.run)
        writer.writeVariable(UInt64(self.numbers.ranges.count))
        for range in self.numbers.ranges {
            writer.writeVariable(range.lowerBound)
            writer.writeVariable(range.upperBound)
        }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.run = try reader.read()
        for _ in 0..<(try reader.readVariable()) {
            let lower: UInt64 = try reader.readVariable()
            let upper: UInt64 = try reader.readVariable()
            guard lower < upper else { throw .invalid("UsedTickets") }
            self.numbers.insert(contentsOf: lower..<upper)
        }
    }
}

extension ShardMachine {
    /// True only once data version 6 is active.
    package var hasTickets: Bool { !self.tickets.isEmpty }

    /// The first step of applying an entry: finds its commands and uses up their tickets. The caller then applies those whose
    /// verdict is `.apply`, in their order.
    ///
    /// - Parameter commands: is replaced. The caller keeps it, so that an entry costs no allocation.
    /// - Throws: for bytes that no replica of this version has written. Nothing has changed then.
    package mutating func admit(
        _ bytes: [UInt8], at index: LogIndex, into commands: inout [EntryCommand], _ effects: inout ApplyEffects
    ) throws(WireError) {
        commands.removeAll(keepingCapacity: true)
        var places = LoggedCommandPlaces(bytes)
        while let place = try places.next() { commands.append(EntryCommand(place: place, ticket: places.ticket)) }
        var start: Int = 0
        while start < commands.count {
            var end: Int = start + 1
            while end < commands.count, commands[end].ticket == commands[end - 1].ticket?.next { end += 1 }
            if let first = commands[start].ticket {
                self.enter(index)
                self.use(first, &commands, start..<end, &effects)
            }
            start = end
        }
    }

    /// The commands of an entry that take effect, for callers that answer nobody.
    package mutating func admitted(
        _ bytes: [UInt8], at index: LogIndex, into effects: inout ApplyEffects
    ) throws(WireError) -> [Range<Int>] {
        var commands: [EntryCommand] = []
        try self.admit(bytes, at: index, into: &commands, &effects)
        return commands.filter { $0.verdict == .apply }.map(\.place)
    }

    /// Consecutive tickets cost one row, however many posts they are.
    private mutating func use(
        _ first: Ticket, _ commands: inout [EntryCommand], _ ordinals: Range<Int>, _ effects: inout ApplyEffects
    ) {
        var used: UsedTickets = UsedTickets(run: first.run)
        if let known = self.tickets[first.sender] {
            guard known.run <= first.run else {
                for ordinal in ordinals { commands[ordinal].verdict = .superseded(by: known.run) }
                return
            }
            if known.run == first.run { used.numbers = known.numbers }
        }
        if let last = used.numbers.ranges.last, last.upperBound > first.number {
            for (ordinal, number) in zip(ordinals, first.number...) where used.numbers.contains(number) {
                commands[ordinal].verdict = .used
            }
        }
        let end: UInt64 = first.number + UInt64(ordinals.count)
        if first.floor == first.number {
            used.numbers.insert(contentsOf: 0..<end)
        } else {
            used.numbers.insert(contentsOf: 0..<first.floor)
            used.numbers.insert(contentsOf: first.number..<end)
        }
        self.tickets[first.sender] = used
        self.record(.put(kind: .tickets, key: Self.ticketsKey(first.sender), value: used.encoded), &effects)
    }

    /// A restored cluster has none of the old nodes.
    mutating func forgetTickets(_ effects: inout ApplyEffects) {
        for sender in self.tickets.keys.sorted() {
            self.record(.delete(kind: .tickets, key: Self.ticketsKey(sender)), &effects)
        }
        self.tickets = [:]
    }

    private static func ticketsKey(_ sender: NodeID) -> [UInt8] { RecordKey.of(sender.high, sender.low) }

    /// - Returns: false for a key that is not a node's id.
    mutating func restoreTickets(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard let sender = RecordKey.node(key) else { return false }
        self.tickets[sender] = try UsedTickets(encoded: value)
        return true
    }
}
