import ClientProtocol
import NIOCore
import Synchronization

/// The pages of messages that wait to be written as JSON for the connections of one event loop.
///
/// Writing a page can cost more than reading it. Without turns, pages would pile up in the loop itself, where sends and
/// new connections wait behind them and nothing can be refused.
package final class PageTurns: Sendable {
    /// Of the connection that the current task serves.
    @TaskLocal package static var current: PageTurns?

    private static let waitMax: Duration = .seconds(1)
    private static let refusals: Atomic<UInt64> = Atomic(0)
    /// In this process.
    package static var refused: UInt64 { Self.refusals.load(ordering: .relaxed) }

    let onLoop: Lane
    /// For large pages, which another thread writes.
    let offLoop: Lane

    package init(_ loop: any EventLoop) {
        self.onLoop = Lane(loop)
        self.offLoop = Lane(loop)
    }

    /// Call it before reading a page, so that a refusal costs nothing.
    package static func requireRoom() throws(Problem) {
        guard let turns = Self.current, max(turns.onLoop.wait, turns.offLoop.wait) > Self.waitMax else { return }
        Self.refusals.add(1, ordering: .relaxed)
        throw Problem(ProblemCode.overloaded)
    }

    /// Runs one piece of work at a time, and lets the loop read its sockets in between.
    final class Lane: Sendable {
        private struct State {
            var waiting: CircularBuffer<CheckedContinuation<Void, Never>> = CircularBuffer()
            /// When the running work got its turn. Nil while the lane is free.
            var since: ContinuousClock.Instant?
            var usualTurn: Duration = .zero
            var sinceInput: Duration = .zero
        }

        private static let slice: Duration = .milliseconds(2)
        /// One stall must not pass for the usual time.
        private static let turnMax: Duration = .milliseconds(250)

        private let loop: any EventLoop
        private let state: Mutex<State> = Mutex(State())

        init(_ loop: any EventLoop) { self.loop = loop }

        var wait: Duration { self.state.withLock { $0.usualTurn * $0.waiting.count } }

        /// Call `end` when the work is done.
        func begin() async {
            await withCheckedContinuation { (turn: CheckedContinuation<Void, Never>) in
                let isFree = self.state.withLock { state in
                    let isFree = state.since == nil
                    if isFree { state.since = .now } else { state.waiting.append(turn) }
                    return isFree
                }
                if isFree { turn.resume() }
            }
        }

        func end() {
            let yields = self.state.withLock { state in
                state.sinceInput += ContinuousClock.now - (state.since ?? .now)
                guard state.sinceInput >= Self.slice else { return false }
                state.sinceInput = .zero
                return true
            }
            if yields { self.loop.executeAfterInput { self.passOn() } } else { self.passOn() }
        }

        private func passOn() {
            let next = self.state.withLock { state in
                let now = ContinuousClock.now
                state.usualTurn += (min(now - (state.since ?? now), Self.turnMax) - state.usualTurn) / 16
                state.since = state.waiting.isEmpty ? nil : now
                return state.waiting.popFirst()
            }
            next?.resume()
        }
    }
}
