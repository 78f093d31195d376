import ChatMachine
import NIOCore

/// How far this node's copy of the directory is behind the newest position that it knows of, and since when. Pure.
struct DirectoryLag {
    private(set) var own = DirectoryPosition.zero
    /// At least `own`.
    private(set) var known = DirectoryPosition.zero
    /// The position that the copy has lacked for the longest time. A copy that follows a busy directory at a distance
    /// keeps reaching it, and so is never overdue.
    private var awaited: (position: DirectoryPosition, since: NIODeadline)?

    /// Zero while nothing is missing.
    func duration(at now: NIODeadline) -> TimeAmount { self.awaited.map { now - $0.since } ?? .zero }

    mutating func applied(through position: DirectoryPosition, at now: NIODeadline) {
        self.own = position
        self.learn(position, at: now)
    }

    mutating func learn(_ position: DirectoryPosition, at now: NIODeadline) {
        self.known = max(self.known, position)
        if let awaited = self.awaited, awaited.position > self.own { return }
        self.awaited = self.known > self.own ? (position: self.known, since: now) : nil
    }

    /// For the leader's answer to a linearizable read. Whatever was known before the question and lies beyond the answer
    /// belongs to a history that an operator has given up, and would never be reached.
    mutating func correct(to position: DirectoryPosition, knownAtQuestion: DirectoryPosition, at now: NIODeadline) {
        if self.known == knownAtQuestion {
            self.known = self.own
            self.awaited = self.awaited.map { (position: min($0.position, position), since: $0.since) }
        }
        self.learn(position, at: now)
    }
}
