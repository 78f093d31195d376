import DequeModule
import Synchronization

/// Bounds the weight of the work in flight, such as requests or bytes. Each key has the whole limit for itself.
///
/// Tasks are admitted in the order of their arrival: a light one never overtakes a heavy one. A task that was admitted
/// must call `release` with the same weight and key.
package final class AsyncSemaphore: Sendable {
    private struct Waiter {
        let id: UInt64
        let weight: Int
        let continuation: CheckedContinuation<Bool, Never>
    }

    private struct Line {
        var taken = 0
        var waiting: Deque<Waiter> = []
        var waitingWeight = 0

        mutating func remove(at index: Int) -> Waiter {
            self.waitingWeight -= self.waiting[index].weight
            return self.waiting.remove(at: index)
        }
    }

    private struct State {
        var lines: [String: Line] = [:]
        var isClosed = false
    }

    private let limit: Int
    private let state = Mutex(State())
    private let lastID = Atomic<UInt64>(0)

    /// - Parameter limit: at least the weight of any one task.
    package init(limit: Int) { self.limit = limit }

    package var isClosed: Bool { self.state.withLock { $0.isClosed } }
    var waitingCount: Int { self.state.withLock { $0.lines.values.reduce(0) { $0 + $1.waiting.count } } }

    /// For work that ends in bounded time, on a semaphore that is never closed. Ignores cancellation.
    package func acquire(_ weight: Int = 1) async {
        let isAdmitted = await self.acquire(weight, waitingMax: .max)
        precondition(isAdmitted, "the semaphore is closed")
    }

    /// Ignores cancellation.
    ///
    /// - Returns: false if the waiting tasks would weigh more than `waitingMax`, or if the semaphore is closed.
    package func acquire(_ weight: Int = 1, waitingMax: Int) async -> Bool {
        await self.wait(weight, key: "", waitingMax: waitingMax, cancellableAs: nil)
    }

    /// - Returns: false if the task is cancelled or the semaphore is closed.
    package func acquireUnlessCancelled(key: String) async -> Bool {
        let id = self.lastID.add(1, ordering: .relaxed).newValue
        return await withTaskCancellationHandler {
            await self.wait(1, key: key, waitingMax: .max, cancellableAs: id)
        } onCancel: {
            let waiter = self.update(key) { line, _ in
                line.waiting.firstIndex { $0.id == id }.map { line.remove(at: $0) }
            }
            waiter?.continuation.resume(returning: false)
        }
    }

    package func release(_ weight: Int = 1, key: String = "") {
        self.update(key) { line, _ in
            precondition(line.taken >= weight, "released more than was acquired")
            line.taken -= weight
        }
    }

    /// Refuses the tasks that wait, and all later ones.
    package func close() {
        let waiters = self.state.withLock { state in
            let waiters = state.lines.values.flatMap(\.waiting)
            state = State(lines: state.lines.mapValues { Line(taken: $0.taken) }, isClosed: true)
            return waiters
        }
        for waiter in waiters { waiter.continuation.resume(returning: false) }
    }

    private func wait(_ weight: Int, key: String, waitingMax: Int, cancellableAs id: UInt64?) async -> Bool {
        await withCheckedContinuation { continuation in
            let isQueued = self.update(key) { line, isClosed in
                // Under the lock, so that a cancellation either shows here or finds the waiter.
                if isClosed || (id != nil && Task.isCancelled) { return false }
                let fits = line.waiting.isEmpty && line.taken + weight <= self.limit
                guard fits || line.waitingWeight + weight <= waitingMax else { return false }
                line.waiting.append(Waiter(id: id ?? 0, weight: weight, continuation: continuation))
                line.waitingWeight += weight
                return true
            }
            if !isQueued { continuation.resume(returning: false) }
        }
    }

    /// Changes a line, then admits the waiters at its head that fit.
    private func update<Value: Sendable>(_ key: String, _ change: (inout Line, _ isClosed: Bool) -> Value) -> Value {
        var admitted: [Waiter] = []
        defer { for waiter in admitted { waiter.continuation.resume(returning: true) } }
        return self.state.withLock { state in
            var line = state.lines.removeValue(forKey: key) ?? Line()
            let value = change(&line, state.isClosed)
            while let first = line.waiting.first, line.taken + first.weight <= self.limit {
                line.taken += first.weight
                admitted.append(line.remove(at: 0))
            }
            if line.taken > 0 || !line.waiting.isEmpty { state.lines[key] = line }
            return value
        }
    }
}
