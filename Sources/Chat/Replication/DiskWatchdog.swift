// A disk that hangs or is full must not keep a node in the lead: heartbeats would go on while nothing is written.

/// What the host looks at, a few times a second.
package struct DiskCondition: Hashable, Sendable {
    /// How long the oldest write that the log was given has been waiting; nil when none does.
    package var oldestUnsynced: Duration?
    /// The log could not prepare its next segment, or a projection found no room.
    package var isFull: Bool
    /// The other nodes form a majority of this node's groups.
    package var isReplaceable: Bool

    /// How long the oldest SQLite transaction has been running.
    package var oldestTransaction: Duration?

    package init(
        oldestUnsynced: Duration?, isFull: Bool, isReplaceable: Bool = true, oldestTransaction: Duration? = nil
    ) {
        self.oldestTransaction = oldestTransaction
        self.isReplaceable = isReplaceable
        self.oldestUnsynced = oldestUnsynced
        self.isFull = isFull
    }
}

/// Decides from the disk's condition whether this node may lead. Pure.
///
///     sound ⇄ stalled → given up (the process ends, if other nodes can go on without it)
///       ⇅        ⇅
///      full ⇄ stalled
package struct DiskWatchdog: Sendable {
    package struct Settings: Sendable {
        /// No completion for this long while something waits: let others lead.
        package var stalledAfter: Duration = .seconds(1)
        /// The same for a SQLite transaction, which may be large or wait for another one.
        package var transactionStalledAfter: Duration = .seconds(5)
        /// For this long: the process is of no use; a restart says what is wrong with the disk.
        package var abortAfter: Duration = .seconds(10)

        package init() {}
    }

    package enum State: Hashable, Sendable {
        case sound
        /// Writes wait: leaderships go, proposals are refused.
        case stalled
        /// The same for the lack of room: proposals are refused with that name.
        case full
    }

    package enum Effect: Hashable, Sendable {
        /// Hand all leaderships over, take none, refuse proposals.
        case stepBack(State)
        case recovered
        /// End the process.
        case abort(waited: Duration)
        /// Instead of `abort`, once per stall: an exit would only turn a pause into an outage.
        case keepWaiting(waited: Duration)
    }

    private let settings: Settings
    package private(set) var state = State.sound
    private var keepsWaiting = false

    package init(settings: Settings = Settings()) { self.settings = settings }

    /// - Returns: what changed, if anything did.
    package mutating func step(_ condition: DiskCondition) -> Effect? {
        let waited = condition.oldestUnsynced ?? .zero
        let isOverdue = waited >= self.settings.abortAfter
        if isOverdue, condition.isReplaceable { return .abort(waited: waited) }
        if isOverdue, self.state == .stalled, !self.keepsWaiting {
            self.keepsWaiting = true
            return .keepWaiting(waited: waited)
        }
        // Without other nodes to take over, refusing writes would not help those who wait for SQLite.
        let isStalled =
            waited >= self.settings.stalledAfter
            || condition.isReplaceable && condition.oldestTransaction ?? .zero >= self.settings.transactionStalledAfter
        let next: State = if isStalled { .stalled } else if condition.isFull { .full } else { .sound }
        guard next != self.state else { return nil }
        self.state = next
        self.keepsWaiting = false
        return next == .sound ? .recovered : .stepBack(next)
    }
}
