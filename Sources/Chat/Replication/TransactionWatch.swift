import Synchronization

/// Times the SQLite transactions that clients wait for, so that the watchdog notices a disk that hangs. Any thread.
final class TransactionWatch: Sendable {
    private let starts: Mutex<[ContinuousClock.Instant]> = Mutex([])

    func time<Value>(_ transaction: () throws -> Value) rethrows -> Value {
        let start: ContinuousClock.Instant = .now
        self.starts.withLock { $0.append(start) }
        defer {
            self.starts.withLock { starts in
                if let index = starts.firstIndex(of: start) { starts.remove(at: index) }
            }
        }
        return try transaction()
    }

    /// How long the oldest transaction has been running.
    var oldest: Duration? { self.starts.withLock { $0.min() }.map { .now - $0 } }
}
