import ChatModel
import NIOCore

/// Limits how many inboxes a node's effects write to at a time.
///
/// An `@channel` has effects for every shard, and each node applies those of its replicas on one thread. Sent together, they
/// would hold up all messages until the last inbox is written.
struct BulkPace {
    /// An effect for fewer people is never held back.
    static let peopleMin = 50
    static let peopleAtOnce = 1_000
    /// A target that does not answer must not stop the others for longer.
    static let lease = TimeAmount.milliseconds(500)
    static let restMax = TimeAmount.milliseconds(50)

    private struct Share {
        let people: Int
        let began: NIODeadline
        var ends: NIODeadline
    }
    private var shares: [UInt64: Share] = [:]
    private var nextTicket: UInt64 = 0

    /// How many inboxes an effect writes to, or nil if it is no bulk effect.
    static func people(of effect: ShardEffect) -> Int? {
        guard case .notify(_, _, _, _, let users) = effect, users.count >= Self.peopleMin else { return nil }
        return users.count
    }

    /// When the next share ends.
    var nextEnd: NIODeadline? { self.shares.values.map(\.ends).min() }

    /// - Parameter backlog: the effects that wait in the source's outbox. Each thousand raises the limit, so that a steady
    ///   load is not slowed until the outbox overflows.
    mutating func hasRoom(for people: Int, backlog: Int, at now: NIODeadline) -> Bool {
        self.shares = self.shares.filter { $0.value.ends > now }
        let taken = self.shares.values.reduce(0) { $0 + $1.people }
        return taken == 0 || taken + people <= Self.peopleAtOnce * (1 + backlog / 1_000)
    }

    /// - Returns: the ticket for `finish`.
    mutating func begin(_ people: Int, at now: NIODeadline) -> UInt64 {
        self.nextTicket += 1
        self.shares[self.nextTicket] = Share(people: people, began: now, ends: now + Self.lease)
        return self.nextTicket
    }

    /// The share stays taken for as long again as its effect took, which leaves other work half of the time.
    mutating func finish(_ ticket: UInt64, at now: NIODeadline) {
        guard let share = self.shares[ticket] else { return }
        self.shares[ticket]?.ends = now + min(now - share.began, Self.restMax)
    }
}
