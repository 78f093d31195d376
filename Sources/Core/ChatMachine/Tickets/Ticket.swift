import ClusterModel

/// Identifies one command of one router, however often it is sent. A shard's log applies a ticket at most once
/// (decision 0025).
package struct Ticket: Hashable, Sendable {
    package let sender: NodeID
    package let run: TicketRun
    /// Counts the commands of this run for one shard.
    package let number: UInt64
    /// The sender waits for no lower number. Those that the log has not applied yet, it never will.
    package let floor: UInt64

    /// Leaves room to count on without an overflow.
    static let numberMax: UInt64 = 1 << 62

    /// - Precondition: `floor` is at most `number`.
    package init(sender: NodeID, run: TicketRun, number: UInt64, floor: UInt64) {
        self.sender = sender
        self.run = run
        self.number = number
        self.floor = floor
    }

    /// The ticket of the sender's next command, if the floor stays.
    var next: Ticket { Ticket(sender: self.sender, run: self.run, number: self.number + 1, floor: self.floor) }

    /// Leaves out the sender, which a batch between nodes names only once.
    package func encodeWithoutSender(into writer: inout ByteWriter) {
        writer.write(self.run)
        writer.writeVariable(self.number)
        writer.writeVariable(self.number - self.floor)
    }

    package init(of sender: NodeID, from reader: inout ByteReader) throws(WireError) {
        let run: TicketRun = try reader.read()
        let number: UInt64 = try reader.readVariable()
        let waiting: UInt64 = try reader.readVariable()
        guard number < Self.numberMax, waiting <= number else { throw .invalid("Ticket") }
        self.init(sender: sender, run: run, number: number, floor: number - waiting)
    }
}

/// Tells the processes of one node apart. A shard takes tickets only from the highest run that it has seen.
///
/// The upper bits are the seconds of the node's clock at its start, which is only a guess at a higher value: a process
/// that guesses too low is told so, and takes a higher run. The random lower bits keep two runs from being equal.
package struct TicketRun: Hashable, Comparable, Sendable, Wire {
    package let rawValue: UInt64

    private static let randomBits: UInt64 = 30
    /// About the year 2240. The rest of the range is for runs that follow one from such a clock.
    private static let secondsMax: Int64 = 1 << 33

    package init(rawValue: UInt64) { self.rawValue = rawValue }

    package init(startingAt milliseconds: Int64, random: UInt64) {
        self.init(UInt64(min(max(milliseconds / 1000, 0), Self.secondsMax)), random)
    }

    package init(after other: TicketRun, random: UInt64) { self.init((other.rawValue >> Self.randomBits) + 1, random) }

    private init(_ order: UInt64, _ random: UInt64) {
        self.rawValue = order << Self.randomBits | random >> (64 - Self.randomBits)
    }

    package static func < (left: TicketRun, right: TicketRun) -> Bool { left.rawValue < right.rawValue }

    package func encode(into writer: inout ByteWriter) { writer.write(self.rawValue) }
    package init(from reader: inout ByteReader) throws(WireError) { self.rawValue = try reader.read() }
}
