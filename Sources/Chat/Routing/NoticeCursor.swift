import ChatModel

/// How far this node has passed on the notices of one shard: each once and in order, from whichever replica. Pure.
struct NoticeCursor {
    enum Verdict: Equatable {
        case deliver
        case drop
        /// An earlier notice is missing.
        case askAgain
    }

    /// Rounds in which other replicas may supply what one no longer has.
    static let stalledRoundsMax = 3

    /// Nil before the first mark.
    private(set) var position: NoticePosition?
    /// From a replica that cannot continue at `position`.
    private var unreachable: NoticeMark?
    private var stalledRounds = 0
    private var hasAskedInRound = false

    var isStalled: Bool {
        guard let position = self.position, let unreachable = self.unreachable else { return false }
        return position < unreachable.floor
    }

    mutating func take(_ logged: LoggedNotice) -> Verdict {
        guard let position = self.position, logged.position > position else { return .drop }
        guard logged.previous <= position else {
            defer { self.hasAskedInRound = true }
            return self.hasAskedInRound ? .drop : .askAgain
        }
        self.position = logged.position
        return .deliver
    }

    /// - Returns: Whether notices were skipped, as all before the first mark are.
    mutating func take(_ mark: NoticeMark) -> Bool {
        guard let position = self.position else {
            self.skip(to: mark)
            return true
        }
        if mark.last <= position {
            self.skip(to: mark)
        } else if mark.floor > position {
            self.unreachable = mark
        }
        return false
    }

    mutating func skip(to mark: NoticeMark) {
        self.position = max(self.position ?? mark.applied, mark.applied)
    }

    /// - Returns: Whether notices were skipped, because no replica has supplied them.
    mutating func endRound() -> Bool {
        self.hasAskedInRound = false
        self.stalledRounds = self.isStalled ? self.stalledRounds + 1 : 0
        guard self.stalledRounds >= Self.stalledRoundsMax, let mark = self.unreachable else { return false }
        self.stalledRounds = 0
        self.skip(to: mark)
        return true
    }
}
