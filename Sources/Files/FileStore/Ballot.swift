import Synchronization

/// Counts the replicas that have a chunk on disk, for whoever waits for a majority of them.
final class Ballot: Sendable {
    enum Vote: Sendable {
        case kept
        case full
        case failed
    }

    private struct State {
        var kept = 0
        var full = 0
        var failed = 0
        var waiter: CheckedContinuation<Void, Never>?
    }

    private let replicas: Int
    private let state = Mutex(State())

    init(replicas: Int) { self.replicas = replicas }

    /// - Returns: whether it was the last vote.
    func cast(_ vote: Vote) -> Bool {
        let (waiter, isLast) = self.state.withLock { state in
            switch vote {
            case .kept: state.kept += 1
            case .full: state.full += 1
            case .failed: state.failed += 1
            }
            let waiter = self.result(state) == nil ? nil : state.waiter
            if waiter != nil { state.waiter = nil }
            return (waiter, state.kept + state.full + state.failed == self.replicas)
        }
        waiter?.resume()
        return isLast
    }

    /// `.kept` as soon as a majority is sure, another vote as soon as there can be none. For one waiter.
    func decision() async -> Vote {
        await withCheckedContinuation { continuation in
            let isDecided = self.state.withLock { state in
                guard self.result(state) == nil else { return true }
                state.waiter = continuation
                return false
            }
            if isDecided { continuation.resume() }
        }
        return self.state.withLock { self.result($0) } ?? .failed
    }

    private func result(_ state: State) -> Vote? {
        let majority = self.replicas / 2 + 1
        if state.kept >= majority { return .kept }
        guard state.full + state.failed > self.replicas - majority else { return nil }
        return state.full > 0 ? .full : .failed
    }
}
