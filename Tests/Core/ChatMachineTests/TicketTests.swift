import ChatModel
import ClusterModel
import MemoryProjection
import Testing

@testable import ChatMachine

private func ticket(_ number: UInt64, floor: UInt64 = 0, run: UInt64 = 5, of sender: UInt64 = 1) -> Ticket {
    Ticket(sender: node(sender), run: TicketRun(rawValue: run), number: number, floor: floor)
}

private func entry(_ tickets: [Ticket]) -> [UInt8] {
    var batch = LoggedBatch(reservingCapacity: 0)
    for ticket in tickets {
        let isTaken = batch.append(
            .command(LoggedCommand(at: .zero, command: TimersDue(), rules: .sixth)), ticket: ticket, bytesMax: .max)
        #expect(isTaken)
    }
    return batch.bytes
}

extension Rig {
    /// The verdicts of one entry with these tickets.
    @discardableResult
    fileprivate mutating func admit(_ tickets: Ticket...) throws -> [EntryCommand.Verdict] { try self.admit(tickets) }

    fileprivate mutating func admit(_ tickets: [Ticket]) throws -> [EntryCommand.Verdict] {
        self.index = self.index.next()
        self.effects.removeAll()
        var commands: [EntryCommand] = []
        try self.machine.admit(entry(tickets), at: self.index, into: &commands, &self.effects)
        self.rows.take(self.effects.changes)
        #expect(commands.map(\.ticket) == tickets)
        return commands.map(\.verdict)
    }
}

@Suite struct TicketTests {
    @Test func `a ticket is applied once, in whatever order its copies arrive`() throws {
        var rig = Rig()
        #expect(try rig.admit(ticket(2)) == [.apply])
        #expect(try rig.admit(ticket(0), ticket(1), ticket(2), ticket(3)) == [.apply, .apply, .used, .apply])
        #expect(try rig.admit(ticket(4), ticket(4), ticket(0)) == [.apply, .used, .used])
        #expect(try rig.admit(ticket(0, of: 2)) == [.apply])
    }

    @Test func `a command that its sender has given up is not applied after a later one`() throws {
        var rig = Rig()
        try rig.admit(ticket(2, floor: 1))
        #expect(try rig.admit(ticket(0), ticket(1)) == [.used, .apply])
    }

    @Test func `a shard never returns to a lower run`() throws {
        var rig = Rig()
        try rig.admit(ticket(0, run: 5))
        #expect(try rig.admit(ticket(0, run: 9)) == [.apply])
        let superseded = EntryCommand.Verdict.superseded(by: TicketRun(rawValue: 9))
        #expect(try rig.admit(ticket(0, run: 5), ticket(1, run: 5)) == [superseded, superseded])
        #expect(try rig.admit(ticket(0, run: 9)) == [.used])
    }

    @Test(arguments: [Int64.min, -1, 0, 1_750_000_000_000, .max])
    func `a process can overtake the run of any clock`(milliseconds: Int64) {
        let run = TicketRun(startingAt: milliseconds, random: .max)
        #expect(TicketRun(after: run, random: 0) > run)
    }

    @Test func `a restored machine knows the same tickets`() throws {
        var rig = Rig()
        rig.apply(TimersDue())
        try rig.admit(ticket(3, floor: 1), ticket(7, floor: 1), ticket(0, of: 2))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `consecutive commands cost one row, and the state does not grow with their number`() throws {
        var rig = Rig()
        for floor in stride(from: UInt64(0), to: 10_000, by: 100) {
            // The first of each hundred is lost.
            _ = try rig.admit((floor + 1..<floor + 100).map { ticket($0, floor: floor) })
            #expect(rig.effects.changes.count == 1)
            #expect(try #require(rig.machine.tickets[node(1)]).numbers.ranges.count <= 2)
        }
    }

    @Test(arguments: UInt64(1)...20) func `no order of late and repeated copies applies one twice`(seed: UInt64) throws
    {
        var generator = SeededGenerator(seed: seed)
        let sent = (UInt64(0)..<200).map { ticket($0, floor: $0 - min($0, 20), run: 5 + $0 / 150) }
        // Each copy is up to 30 places late.
        let arrivals = (sent + sent).map { ($0.number + generator.next() % 30, $0) }.sorted { $0.0 < $1.0 }.map(\.1)
        var rig = Rig()
        var applied: [Ticket] = []
        for start in stride(from: 0, to: arrivals.count, by: 4) {
            let tickets = Array(arrivals[start..<start + 4])
            for (ticket, verdict) in zip(tickets, try rig.admit(tickets)) where verdict == .apply {
                #expect(!applied.contains { $0 == ticket || $0.run > ticket.run || $0.floor > ticket.number })
                applied.append(ticket)
            }
        }
        #expect(applied.count > 150)
    }

    @Test func `an entry does not mix commands with and without tickets`() {
        let command = ProposedCommand.command(LoggedCommand(at: .zero, command: TimersDue()))
        for (first, second) in [(ticket(0), nil), (nil, ticket(0))] as [(Ticket?, Ticket?)] {
            var batch = LoggedBatch(reservingCapacity: 0)
            let taken = [first, second].map { batch.append(command, ticket: $0, bytesMax: .max) }
            #expect(taken == [true, false])
        }
    }

    @Test func `the frame and the record keep their bytes`() throws {
        let run: [UInt8] = [5, 0, 0, 0, 0, 0, 0, 0]
        let frame: [UInt8] = [0x80, 27, 0, 0, 0, 0x81] + node(1).encoded + run + [7, 4]
        #expect(entry([ticket(7, floor: 3)]).starts(with: frame))
        var rig = Rig()
        try rig.admit(ticket(7, floor: 3))
        #expect(rig.effects.changes == [.put(kind: .tickets, key: RecordKey.of(4, 1), value: run + [2, 0, 3, 7, 8])])
    }

    @Test func `a cut entry is an error that changes nothing`() {
        let bytes = entry([ticket(7, floor: 3)])
        for length in 2..<bytes.count {
            var (rig, commands) = (Rig(), [EntryCommand]())
            #expect(throws: WireError.self) {
                try rig.machine.admit(Array(bytes[..<length]), at: LogIndex(1), into: &commands, &rig.effects)
            }
            #expect(rig.machine == Rig().machine)
        }
    }
}
