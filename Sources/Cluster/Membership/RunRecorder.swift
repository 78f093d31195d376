import BlockingIO
import ClusterModel
import Dispatch
import Logging
import Synchronization

/// Keeps the `RunHistory` of a running node on disk and announces its progress to peers. Thread-safe.
///
/// The file is written once in each interval at most, and when a peer restarts. An idle cluster writes nothing.
package final class RunRecorder: Sendable {
    private struct State {
        var history: RunHistory
        var peers: Set<NodeID> = []
        var announce: @Sendable (RunMark, NodeID) -> Void = { _, _ in }
        var hasLogAdvanced = false
        var hasUnsavedNews = false
        var isScheduled = false
        var nextWrite = DispatchTime.now()
        var isFailing = false

        /// Progress that no peer hears of proves nothing, so a node without peers records none.
        var shouldAdvance: Bool { self.hasLogAdvanced && !self.peers.isEmpty }
        var needsWrite: Bool { self.shouldAdvance || self.hasUnsavedNews }
    }

    private let file: RunHistoryFile
    private let interval: DispatchTimeInterval
    private let logger: Logger
    private let state: Mutex<State>
    private let queue = DispatchQueue(label: "roost.runs")

    /// - Parameter history: What `file` already holds.
    package init(
        _ history: RunHistory, file: RunHistoryFile, interval: DispatchTimeInterval = .milliseconds(500), logger: Logger
    ) {
        self.file = file
        self.interval = interval
        self.logger = logger
        self.state = Mutex(State(history: history))
    }

    package var history: RunHistory { self.state.withLock { $0.history } }

    package func announce(with send: @escaping @Sendable (RunMark, NodeID) -> Void) {
        self.state.withLock { $0.announce = send }
    }

    package func logSynced() { self.update { $0.hasLogAdvanced = true } }

    package func peerAnnounced(_ mark: RunMark, _ peer: NodeID) {
        var isNewRun = false
        self.update { state in
            let known = state.history.lastMark(of: peer)
            guard state.history.note(mark, of: peer) else { return }
            state.hasUnsavedNews = true
            isNewRun = known?.boot != mark.boot
        }
        // A restart outdates every earlier copy of the peer, so a crash of this node within the interval must not hide it.
        if isNewRun { self.queue.async { self.write() } }
    }

    package func membersChanged(_ addresses: [PeerAddress]) {
        self.update { state in
            guard state.history.addresses != addresses else { return }
            state.history.addresses = addresses
            state.hasUnsavedNews = true
        }
    }

    package func peerConnected(_ peer: NodeID) {
        self.update { $0.peers.insert(peer) }
        let (announce, mark) = self.state.withLock { ($0.announce, $0.history.current) }
        announce(mark, peer)
    }

    package func peerDisconnected(_ peer: NodeID) { self.update { $0.peers.remove(peer) } }

    /// Writes what is pending without waiting for the interval.
    package func flush() async {
        await withCheckedContinuation { continuation in
            self.queue.async {
                self.write()
                continuation.resume()
            }
        }
    }

    private func update(_ change: (inout State) -> Void) {
        let deadline: DispatchTime? = self.state.withLock { state in
            change(&state)
            guard state.needsWrite, !state.isScheduled else { return nil }
            state.isScheduled = true
            return state.nextWrite
        }
        guard let deadline else { return }
        self.queue.asyncAfter(deadline: deadline) {
            self.write()
            self.update { $0.isScheduled = false }
        }
    }

    /// On the queue. A mark is announced only when it is durable: otherwise a crash would look like a rollback.
    private func write() {
        let pending: (history: RunHistory, advances: Bool)? = self.state.withLock { state in
            guard state.needsWrite else { return nil }
            let advances = state.shouldAdvance
            if advances { state.hasLogAdvanced = false }
            state.hasUnsavedNews = false
            state.nextWrite = .now() + self.interval
            return (state.history, advances)
        }
        guard let (stored, advances) = pending else { return }
        var history = stored
        if advances { history.advance() }
        do {
            try self.file.save(history)
        } catch {
            return self.writeFailed(error, advances: advances)
        }
        let (announce, peers) = self.state.withLock { state in
            state.isFailing = false
            if advances { state.history.advance() }
            return (state.announce, advances ? state.peers : [])
        }
        for peer in peers { announce(history.current, peer) }
    }

    private func writeFailed(_ error: SystemError, advances: Bool) {
        let wasFailing = self.state.withLock { state in
            defer { state.isFailing = true }
            state.hasLogAdvanced = state.hasLogAdvanced || advances
            state.hasUnsavedNews = true
            return state.isFailing
        }
        guard !wasFailing else { return }
        self.logger.warning(
            "Cannot write the run history; retrying", metadata: ["file": "\(self.file.path)", "error": "\(error)"])
    }
}
