import NIOPosix
import Synchronization

/// A work pool of real threads.
///
/// `NIOThreadPool` hands queued work to another thread when it shuts down, and does not wait for it. Two writes to one
/// database could then run at once, so this pool empties its queue first.
final class ThreadWorkPool: WorkPool {
    /// What a shutdown does with work that has not begun.
    enum QueuedWork {
        case finish
        case drop
    }

    private struct State {
        var unfinished: Int = 0
        var isClosed: Bool = false
        var waiters: [CheckedContinuation<Void, Never>] = []
    }

    private let pool: NIOThreadPool
    private let atShutdown: QueuedWork
    private let state: Mutex<State> = Mutex(State())

    init(threads: Int, atShutdown: QueuedWork = .finish) {
        self.pool = NIOThreadPool(numberOfThreads: threads)
        self.atShutdown = atShutdown
    }

    private var dropsWork: Bool {
        self.atShutdown == .drop && self.state.withLock { $0.isClosed || !$0.waiters.isEmpty }
    }

    func start() { self.pool.start() }

    func submit(_ work: @escaping @Sendable () -> Void) {
        let isOpen: Bool = self.state.withLock { state in
            if !state.isClosed { state.unfinished += 1 }
            return !state.isClosed
        }
        guard isOpen else {
            // Late work may still have a caller that waits for it.
            if !self.dropsWork { work() }
            return
        }
        self.pool.submit { _ in
            if !self.dropsWork { work() }
            self.update { $0.unfinished -= 1 }
        }
    }

    func shutdown() async {
        await withCheckedContinuation { waiter in self.update { $0.waiters.append(waiter) } }
        // It fails only for a perpetual pool, which this is not.
        try? await self.pool.shutdownGracefully()
    }

    /// Applies `change`, and closes the pool if a shutdown is waiting and no work is left.
    private func update(_ change: (inout State) -> Void) {
        let released: [CheckedContinuation<Void, Never>] = self.state.withLock { state in
            change(&state)
            guard state.unfinished == 0, !state.waiters.isEmpty else { return [] }
            state.isClosed = true
            defer { state.waiters = [] }
            return state.waiters
        }
        for waiter in released { waiter.resume() }
    }
}
