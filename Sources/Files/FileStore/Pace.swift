import Synchronization

/// Spreads work over time: so many bytes a second, whoever asks.
final class Pace: Sendable {
    private let bytesPerSecond: Int
    private let next = Mutex(ContinuousClock.now)

    init(bytesPerSecond: Int) { self.bytesPerSecond = bytesPerSecond }

    /// Returns when `bytes` more may be moved.
    func take(_ bytes: Int) async throws(CancellationError) {
        let turn = self.next.withLock { next in
            let turn = max(next, .now)
            next = turn + .nanoseconds(bytes * 1_000_000_000 / self.bytesPerSecond)
            return turn
        }
        do { try await Task.sleep(until: turn) } catch { throw CancellationError() }
    }
}
