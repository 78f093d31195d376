import ClusterModel

/// What a timer leads to.
enum TimerKind: UInt16, Sendable, Hashable {
    case scheduled = 1
    case reminder = 2
    case statusEnd = 3
    case presenceEnd = 4
    case retention = 5
    case redaction = 6
    case file = 7
    case holdEnd = 10
    case heldContent = 11
    case accountEnd = 8
    case callEnd = 99
    case ringEnd = 100
    case sessionEnd = 127
    case surfaceEnd = 162
    case inviteMailEnd = 182

    /// Such a timer is always due, and sets itself again until its work is done.
    var isStep: Bool { self == .redaction || self == .heldContent }
}

/// What is due when: derived from records, so that it is in none itself.
///
/// A sorted array, the next one last: it is asked for at every tick and taken out at no cost. To set a timer moves those
/// that are due before it.
struct TimerTable: Sendable, Equatable {
    struct Timer: Sendable, Hashable, Comparable {
        let due: Timestamp
        let kind: TimerKind
        /// As a record's key: most significant byte first.
        let key: [UInt8]

        static func < (left: Timer, right: Timer) -> Bool {
            if left.due != right.due { return left.due < right.due }
            if left.kind != right.kind { return left.kind.rawValue < right.kind.rawValue }
            return left.key.lexicographicallyPrecedes(right.key)
        }
    }

    /// The last to be due first.
    private(set) var timers: [Timer] = []

    var first: Timer? { self.timers.last }
    var isEmpty: Bool { self.timers.isEmpty }

    /// The same timer again is one timer.
    mutating func insert(_ kind: TimerKind, _ key: [UInt8], due: Timestamp) {
        let timer = Timer(due: due, kind: kind, key: key)
        let (place, isPresent) = self.place(of: timer)
        if !isPresent { self.timers.insert(timer, at: place) }
    }

    /// - Parameter due: what it was inserted with; the record that it follows from says so.
    mutating func remove(_ kind: TimerKind, _ key: [UInt8], due: Timestamp) {
        let (place, isPresent) = self.place(of: Timer(due: due, kind: kind, key: key))
        if isPresent { self.timers.remove(at: place) }
    }

    /// Takes a step for each timer that is due before it.
    func first(dueBy now: Timestamp, where isWanted: (Timer) -> Bool) -> Timer? {
        for timer in self.timers.reversed() {
            guard timer.due <= now else { return nil }
            if isWanted(timer) { return timer }
        }
        return nil
    }

    mutating func takeFirst(dueBy now: Timestamp, where isWanted: (Timer) -> Bool = { _ in true }) -> Timer? {
        guard let timer = self.first(dueBy: now, where: isWanted) else { return nil }
        self.remove(timer.kind, timer.key, due: timer.due)
        return timer
    }

    private func place(of timer: Timer) -> (index: Int, isPresent: Bool) {
        self.timers.place(of: Later(timer: timer)) { Later(timer: $0) }
    }

    private struct Later: Comparable {
        let timer: Timer
        static func < (left: Later, right: Later) -> Bool { right.timer < left.timer }
    }
}
