import DequeModule
import Synchronization

/// Bounds the requests in flight under one key. Whoever finds no slot waits for it, in order.
package final class PostSlots: Sendable {
    private struct Waiter {
        let id: UInt64
        let continuation: CheckedContinuation<Bool, Never>
    }

    private struct Line {
        var taken = 0
        var waiting: Deque<Waiter> = []
    }

    private struct State {
        var lines: [String: Line] = [:]
        var lastID: UInt64 = 0
        var isClosed = false

        mutating func take(_ key: String, of slots: Int) -> Bool {
            guard self.lines[key]?.taken ?? 0 < slots else { return false }
            self.lines[key, default: Line()].taken += 1
            return true
        }
    }

    private let slotsPerKey: Int
    private let state = Mutex(State())

    package init(perKey slots: Int) { self.slotsPerKey = slots }

    var isClosed: Bool { self.state.withLock { $0.isClosed } }

    /// - Returns: false where the caller's task was cancelled or the slots were closed; then there is nothing to leave.
    package func enter(_ key: String) async -> Bool {
        guard !Task.isCancelled else { return false }
        // Nearly always a slot is free, and nothing has to be prepared for waiting.
        let id: UInt64? = self.state.withLock { state in
            if !state.isClosed, state.take(key, of: self.slotsPerKey) { return nil }
            state.lastID += 1
            return state.lastID
        }
        guard let id else { return true }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isLetIn: Bool? = self.state.withLock { state in
                    guard !state.isClosed, !Task.isCancelled else { return false }
                    if state.take(key, of: self.slotsPerKey) { return true }
                    state.lines[key]?.waiting.append(Waiter(id: id, continuation: continuation))
                    return nil
                }
                if let isLetIn { continuation.resume(returning: isLetIn) }
            }
        } onCancel: {
            let waiter = self.state.withLock { state -> Waiter? in
                guard let index = state.lines[key]?.waiting.firstIndex(where: { $0.id == id }) else { return nil }
                return state.lines[key]?.waiting.remove(at: index)
            }
            waiter?.continuation.resume(returning: false)
        }
    }

    package func leave(_ key: String) {
        let next = self.state.withLock { state -> Waiter? in
            guard var line = state.lines.removeValue(forKey: key) else { preconditionFailure("nobody had entered") }
            let next = line.waiting.popFirst()
            // The slot passes to whoever waits longest.
            if next == nil { line.taken -= 1 }
            if line.taken > 0 { state.lines[key] = line }
            return next
        }
        next?.continuation.resume(returning: true)
    }

    /// Lets nobody in any more, and sends those away who wait.
    package func close() {
        let waiters = self.state.withLock { state in
            state.isClosed = true
            var waiters: [Waiter] = []
            for key in state.lines.keys {
                waiters += state.lines[key]?.waiting ?? []
                state.lines[key]?.waiting = []
            }
            return waiters
        }
        for waiter in waiters { waiter.continuation.resume(returning: false) }
    }
}
