import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Replication
import Synchronization

/// Keeps a node from accepting tokens while it knows that its copy of the directory is behind.
///
/// It learns of newer positions from its own replica and from heartbeats, which costs a healthy cluster no message. After
/// a start or a pause it asks the directory's leader and its peers before it trusts the copy. While there is no leader it
/// keeps asking its peers, and copies what it lacks from them.
///
/// All state but `published` is on the loop of the replication host, which makes `@unchecked Sendable` true.
final class DirectoryWatch: @unchecked Sendable {
    /// The question to the leader after a start or a pause.
    private enum Check: Equatable {
        case due
        case running(question: UInt64)
        case done
    }

    private struct Waiter {
        /// nil until the check is done.
        var target: DirectoryPosition?
        let complete: @Sendable (Bool) -> Void
    }

    /// The loop ticks at least every 350 ms. After this long without a tick, the process may have been suspended.
    private static let pauseMin = TimeAmount.seconds(2)
    /// How long requests wait for entries that the node has heard of.
    private static let lagMax = TimeAmount.seconds(2)
    /// A leader that is there sends the entries sooner.
    private static let copyAfter = TimeAmount.milliseconds(500)

    private let published = Mutex<(state: DirectoryCopy, at: NIODeadline)>((state: .behind, at: .distantPast))
    private var lag = DirectoryLag()
    private var check = Check.due
    private var hasBeenCurrent: Bool = false
    private var questions: UInt64 = 0
    private var renewedAt = NIODeadline.distantPast
    private var nextRoundAt = NIODeadline.distantPast
    private var askedPeers: Set<NodeID> = []
    private var waiters: [Waiter] = []
    private var isPolling: Bool = false

    /// Any thread. After a pause, a request may get here before the loop has noticed anything.
    func state(at now: NIODeadline) -> DirectoryCopy {
        let last = self.published.withLock { $0 }
        return last.state == .current && now >= last.at + Self.pauseMin ? .catchingUp : last.state
    }

    /// Why this node is not ready; nil unless the copy is the reason.
    var fault: String? {
        let isBehind: Bool = self.published.withLock { $0.state == .behind }
        return isBehind || !self.hasBeenCurrent ? "this node's copy of the directory has not caught up" : nil
    }

    /// Whether the node lacks entries that it knows of, or is still asking for the position.
    var expectsEntries: Bool {
        if case .running = self.check { return true }
        return self.lag.own < self.lag.known
    }

    // MARK: Inputs

    func wait(_ router: ShardRouter, _ completion: @escaping @Sendable (Bool) -> Void) {
        self.waiters.append(Waiter(target: nil, complete: completion))
        if !self.isPolling { self.renew(router) }
    }

    /// A leader knows best. A peer that claims more has either outrun it by a moment, or has a history that was given up.
    func heard(_ position: DirectoryPosition, from node: NodeID, _ router: ShardRouter) {
        guard position > self.lag.known, (self.leader(router) ?? node) == node else { return }
        self.lag.learn(position, at: router.loop.now)
        self.renew(router)
    }

    /// With every tick.
    func renew(_ router: ShardRouter) {
        let now: NIODeadline = router.loop.now
        // The position must not be published before the snapshot that has it.
        if router.isDirectoryStale { router.renewDirectory() }
        if let position = router.host.directoryPosition { self.lag.applied(through: position, at: now) }
        self.lag.learn(router.host.committedDirectoryPosition, at: now)
        let hasCopy: Bool = router.snapshot.withLock { $0.secrets != nil }
        if !hasCopy || now >= self.renewedAt + Self.pauseMin { self.check = .due }
        self.renewedAt = now
        if hasCopy { self.ask(router, at: now) }

        let state: DirectoryCopy
        if !hasCopy || self.lag.duration(at: now) >= Self.lagMax {
            state = .behind
        } else {
            state = self.check == .done && self.lag.own == self.lag.known ? .current : .catchingUp
        }
        self.hasBeenCurrent = self.hasBeenCurrent || state == .current
        self.published.withLock { $0 = (state: state, at: now) }
        self.release(state, router)
    }

    // MARK: Requests that wait

    /// Each waits only for what was known when it came, so a directory that keeps moving starves nobody.
    private func release(_ state: DirectoryCopy, _ router: ShardRouter) {
        guard !self.waiters.isEmpty else { return }
        let (own, known) = (self.lag.own, self.lag.known)
        for index in self.waiters.indices {
            let target: DirectoryPosition = min(self.waiters[index].target ?? known, known)
            self.waiters[index].target = self.check == .done ? target : nil
        }
        let ended = Array(self.waiters.prefix { waiter in state == .behind || waiter.target.map { $0 <= own } == true })
        self.waiters.removeFirst(ended.count)
        for waiter in ended { waiter.complete(state != .behind) }
        guard !self.waiters.isEmpty, !self.isPolling else { return }
        self.isPolling = true
        router.loop.scheduleTask(in: .milliseconds(5)) {
            self.isPolling = false
            self.renew(router)
        }
    }

    // MARK: Asking

    private func leader(_ router: ShardRouter) -> NodeID? {
        router.host.leader(of: .directory).flatMap { $0 == router.nodeID || router.links.isConnected($0) ? $0 : nil }
    }

    private func ask(_ router: ShardRouter, at now: NIODeadline) {
        // Older nodes do not know the query.
        guard router.activeVersion >= .sixth else {
            self.check = .done
            return
        }
        if self.check == .due {
            self.check = .running(question: self.askLeader(router))
            self.nextRoundAt = now
        }
        guard now >= self.nextRoundAt else { return }
        let leader: NodeID? = self.leader(router)
        if leader == nil || self.check != .done {
            let isUrgent: Bool = self.check != .done || self.lag.own < self.lag.known
            self.nextRoundAt = now + .milliseconds(isUrgent ? 200 : 1_000)
            // While there is a leader, `heard` ignores all others.
            for node in router.connectedPeers where leader == nil || node == leader { self.askPeer(node, router) }
        } else if self.lag.duration(at: now) >= Self.lagMax {
            self.nextRoundAt = now + .seconds(1)
            self.askLeader(router)
        }
    }

    /// Without a leader the read fails after three seconds, in which the reachable peers have connected and answered.
    @discardableResult
    private func askLeader(_ router: ShardRouter) -> UInt64 {
        self.questions += 1
        let (question, known) = (self.questions, self.lag.known)
        router.ask(GetDirectoryPosition(), consistency: .linearizable) { result in
            router.loop.execute {
                if case .success(let answer) = result, let position = GetDirectoryPosition.result.unwrap(answer) {
                    self.lag.correct(to: position, knownAtQuestion: known, at: router.loop.now)
                }
                if self.check == .running(question: question) { self.check = .done }
                self.renew(router)
            }
        }
        return question
    }

    private func askPeer(_ node: NodeID, _ router: ShardRouter) {
        guard self.askedPeers.insert(node).inserted else { return }
        let request = ReadRequest(shard: .directory, query: GetDirectoryPosition(), isLocal: true, voucher: nil)
        router.links.read(request, at: node) { reply in
            router.loop.execute {
                self.askedPeers.remove(node)
                guard case .answer(let answer) = reply, let position = GetDirectoryPosition.result.unwrap(answer) else {
                    return
                }
                self.heard(position, from: node, router)
                let isOverdue: Bool = self.lag.duration(at: router.loop.now) >= Self.copyAfter
                guard isOverdue, position > self.lag.own, self.leader(router) == nil else { return }
                router.host.askForDirectoryEntries(at: node)
            }
        }
    }
}

extension ShardRouter {
    /// Any thread.
    package var directoryCopy: DirectoryCopy { self.directoryWatch.state(at: self.loop.now) }

    /// Any thread.
    package func whenDirectoryIsCurrent(_ completion: @escaping @Sendable (Bool) -> Void) {
        self.loop.execute { self.directoryWatch.wait(self, completion) }
    }

    package func directoryReported(at position: DirectoryPosition, by node: NodeID) {
        self.directoryWatch.heard(position, from: node, self)
    }
}
