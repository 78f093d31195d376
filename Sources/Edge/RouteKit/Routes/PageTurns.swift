import ClientProtocol
import NIOCore
import Synchronization

/// Decides where and when pages of messages are written as JSON, for the connections of one event loop.
///
/// Writing a page can cost more than reading it. Pages would then pile up in the loop, where sends and new connections
/// wait behind them and nothing can be refused. Beyond a share of the loop's time, they take turns on another thread.
package final class PageTurns: Sendable {
    private struct State {
        /// By then the loop has had enough other time to make up for the pages that it has written.
        var evenAt: ContinuousClock.Instant = .now
        var waiting: CircularBuffer<CheckedContinuation<Void, Never>> = CircularBuffer()
        /// When the page that is being written got its turn.
        var since: ContinuousClock.Instant?
        var usualTurn: Duration = .zero
    }

    /// Of the connection that the current task serves.
    @TaskLocal package static var current: PageTurns?

    /// Pages get a third of the loop's time, and may be this far ahead of it.
    private static let advanceMax: Duration = .milliseconds(20)
    private static let waitMax: Duration = .seconds(1)
    private static let pagesMax: Int = 8_192
    /// One stall must not pass for the usual time.
    private static let turnMax: Duration = .milliseconds(250)
    private static let refusals: Atomic<UInt64> = Atomic(0)
    /// In this process.
    package static var refused: UInt64 { Self.refusals.load(ordering: .relaxed) }

    private let state: Mutex<State> = Mutex(State())
    private let timeout: Duration

    /// - Parameter timeout: a page that cannot get its turn within it is dropped.
    package init(timeout: Duration = .seconds(3)) { self.timeout = timeout }

    /// Frequent routes call it before they read a page, so that a refusal costs nothing.
    package static func requireRoom() throws(Problem) { try Self.current?.requireRoom(within: Self.waitMax) }

    private func requireRoom(within wait: Duration) throws(Problem) {
        let isFull = self.state.withLock { $0.usualTurn * $0.waiting.count > wait || $0.waiting.count >= Self.pagesMax }
        if isFull { throw Self.refusal() }
    }

    private static func refusal() -> Problem {
        Self.refusals.add(1, ordering: .relaxed)
        return Problem(ProblemCode.overloaded)
    }

    /// - Parameter isLarge: it is never written on the loop.
    package func write(isLarge: Bool, _ page: @Sendable () -> RestAnswer) async throws -> RestAnswer {
        let began = ContinuousClock.now
        if !isLarge, self.state.withLock({ $0.waiting.isEmpty && $0.evenAt - began < Self.advanceMax }) {
            let answer = page()
            let took = min(ContinuousClock.now - began, Self.turnMax)
            self.state.withLock { $0.evenAt = max($0.evenAt, began) + took * 3 }
            return answer
        }
        try self.requireRoom(within: self.timeout)
        // Before the hop, or the backlog would hide in the executor's queue.
        await self.awaitTurn()
        return try await withTaskExecutorPreference(globalConcurrentExecutor) {
            defer { self.passTurn() }
            guard ContinuousClock.now - began < self.timeout else { throw Self.refusal() }
            return page()
        }
    }

    private func awaitTurn() async {
        await withCheckedContinuation { (turn: CheckedContinuation<Void, Never>) in
            let isFree = self.state.withLock { state in
                let isFree = state.since == nil
                if isFree { state.since = .now } else { state.waiting.append(turn) }
                return isFree
            }
            if isFree { turn.resume() }
        }
    }

    private func passTurn() {
        let next = self.state.withLock { state in
            let now = ContinuousClock.now
            state.usualTurn += (min(now - (state.since ?? now), Self.turnMax) - state.usualTurn) / 8
            state.since = state.waiting.isEmpty ? nil : now
            return state.waiting.popFirst()
        }
        next?.resume()
    }
}
