import DequeModule
import Synchronization

/// Bounds the bytes that are under way. Who finds no room waits, in the order of arrival.
final class ByteGate: Sendable {
    private struct State {
        var free: Int
        var waiting: Deque<(bytes: Int, resume: CheckedContinuation<Void, Never>)> = []
        var waitingBytes = 0
    }

    private let state: Mutex<State>
    private let waitingBytesMax: Int

    /// - Parameters:
    ///   - bytes: at least as many as anybody enters with.
    ///   - waitingBytesMax: what comes on top is refused.
    init(bytes: Int, waitingBytesMax: Int = .max) {
        self.state = Mutex(State(free: bytes))
        self.waitingBytesMax = waitingBytesMax
    }

    /// Whoever is let in calls `leave` with the same number. Everybody inside leaves in bounded time, so a waiter needs no
    /// deadline.
    ///
    /// - Returns: false when too many wait.
    func enter(_ bytes: Int) async -> Bool {
        var isRefused = false
        await withCheckedContinuation { continuation in
            let mayGoOn = self.state.withLock { state in
                if state.waiting.isEmpty, state.free >= bytes {
                    state.free -= bytes
                    return true
                }
                isRefused = state.waitingBytes + bytes > self.waitingBytesMax
                guard !isRefused else { return true }
                state.waiting.append((bytes, continuation))
                state.waitingBytes += bytes
                return false
            }
            if mayGoOn { continuation.resume() }
        }
        return !isRefused
    }

    func leave(_ bytes: Int) {
        let next = self.state.withLock { state in
            state.free += bytes
            var next: [CheckedContinuation<Void, Never>] = []
            while let first = state.waiting.first, first.bytes <= state.free {
                state.waiting.removeFirst()
                state.free -= first.bytes
                state.waitingBytes -= first.bytes
                next.append(first.resume)
            }
            return next
        }
        for waiter in next { waiter.resume() }
    }
}
