import ChatMachine
import ClusterModel
import DequeModule

/// Numbers a router's commands for one shard, and knows the lowest number that still waits (decision 0025).
struct TicketBook {
    /// What a command keeps through all of its attempts.
    struct Stub {
        fileprivate let run: TicketRun
        fileprivate let number: UInt64
    }

    private var run: TicketRun
    private var floor: UInt64 = 0
    /// For each number from `floor` on.
    private var isWaiting: Deque<Bool> = []

    init(run: TicketRun) { self.run = run }

    mutating func issue() -> Stub {
        defer { self.isWaiting.append(true) }
        return Stub(run: self.run, number: self.floor + UInt64(self.isWaiting.count))
    }

    /// - Precondition: the stub is not settled.
    func ticket(for stub: Stub, of sender: NodeID) -> Ticket {
        Ticket(sender: sender, run: stub.run, number: stub.number, floor: stub.run == self.run ? self.floor : 0)
    }

    /// The command was answered, in whatever way, and is never sent again.
    mutating func settle(_ stub: Stub) {
        guard stub.run == self.run else { return }
        self.isWaiting[Int(stub.number - self.floor)] = false
        while self.isWaiting.first == false {
            self.isWaiting.removeFirst()
            self.floor += 1
        }
    }

    /// The shard knows an earlier process of this node by a higher run, so that process had a later clock.
    mutating func overtake(_ other: TicketRun, random: UInt64) {
        if other > self.run { self = TicketBook(run: TicketRun(after: other, random: random)) }
    }
}
