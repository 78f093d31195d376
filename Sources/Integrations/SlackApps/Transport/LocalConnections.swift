import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import NIOCore
import SlackAPI
import Synchronization
import Telemetry

/// The Socket Mode connections of this node, and the presence of their apps. Thread-safe.
final class LocalConnections: Sendable {
    private struct State {
        /// Oldest first.
        var byBot: [UserID: [AppConnection]] = [:]
        var turn = 0
        /// When the drain began, and the apps that were connected then.
        var drain: (since: ContinuousClock.Instant, bots: Set<UserID>)?
    }

    /// Of one app on one node. The oldest is closed.
    static let countMax = 10
    /// Event loops have the lanes from zero up.
    private static let presenceLane = -1
    private static let reconnectTime = Duration.seconds(5)

    private let chat: any ChatService
    private let open: Gauge
    private let state = Mutex(State())

    init(chat: any ChatService, metrics: Metrics) {
        self.chat = chat
        self.open = metrics.gauge("roost_app_connections_open", "Open Socket Mode connections of Slack apps.")
    }

    /// Whether these secrets are current, the bot and its owner have their rights, and the app is in Socket Mode.
    func allows(_ actor: Principal) -> Bool {
        let accounts = self.chat.directory.accounts
        guard let app = accounts.app(actor.user) else { return false }
        return app.settings.requestURL == nil && !accounts.haveEnded(actor.user, actor.session)
    }

    /// Call it on `loop`.
    func add(_ output: any AppSocketOutput, of actor: Principal, on loop: any EventLoop) -> AppConnection {
        let connection = AppConnection(
            actor: actor, node: self.chat.nodeID, loop: loop, output: output, isAllowed: { self.allows(actor) },
            isNodeReady: { self.chat.readiness.isReady }, isNodeBehind: { self.chat.directoryCopy == .behind },
            onClose: { self.remove($0) })
        let (all, isDraining) = self.state.withLock { state in
            state.byBot[actor.user, default: []].append(connection)
            // Under the lock, so that reports arrive in the order of the changes.
            self.chat.presence.devicesChanged(of: actor.user, lane: Self.presenceLane, .online)
            return (state.byBot[actor.user] ?? [], state.drain != nil)
        }
        self.open.add(1)
        for oldest in all.dropLast(Self.countMax) {
            oldest.loop.execute { oldest.end(.tooManyConnections, .policyViolation) }
        }
        let ids = SlackIDs.slack.knowing(self.chat.directory, for: actor.user)
        connection.start(appID: ids.app(actor.user), connections: min(all.count, Self.countMax))
        if isDraining { connection.leave() }
        return connection
    }

    private func remove(_ connection: AppConnection) {
        let bot = connection.actor.user
        self.open.add(-1)
        self.state.withLock { state in
            state.byBot[bot]?.removeAll { $0 === connection }
            guard state.byBot[bot]?.isEmpty == true else { return }
            state.byBot[bot] = nil
            self.chat.presence.devicesChanged(of: bot, lane: Self.presenceLane, nil)
        }
    }

    func availability(of bot: UserID) -> Availability {
        self.state.withLock { state in
            if let drain = state.drain {
                let isMoving = drain.bots.contains(bot) && drain.since.duration(to: .now) < Self.reconnectTime
                return isMoving ? .reconnecting : .absent
            }
            guard let connections = state.byBot[bot] else { return .absent }
            return connections.allSatisfy(\.isStalled) ? .stalled : .ready
        }
    }

    /// Sends the envelope on one of the app's connections, which take turns.
    func send(_ request: EnvelopeRequest, _ complete: @escaping AppConnection.Completion) {
        let chosen = self.state.withLock { state -> AppConnection? in
            guard state.drain == nil, let all = state.byBot[request.bot] else { return nil }
            let ready = all.filter { !$0.isStalled }
            // The newest is the most likely to be alive.
            guard !ready.isEmpty else { return request.acceptsStalled ? all.last : nil }
            state.turn = (state.turn + 1) % Int(Int32.max)
            return ready[state.turn % ready.count]
        }
        guard let chosen else { return complete(nil) }
        chosen.loop.execute { chosen.send(request.envelope, complete) }
    }

    /// Asks every app to reconnect, and returns when all connections have closed: after about three seconds at most.
    func drain() async {
        let all = self.state.withLock { state in
            state.drain = state.drain ?? (.now, Set(state.byBot.keys))
            return Array(state.byBot.values.joined())
        }
        for connection in all { connection.loop.execute { connection.leave() } }
        for _ in 0..<200 where !self.state.withLock({ $0.byBot.isEmpty }) {
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { return }
        }
    }

    func resume() { self.state.withLock { $0.drain = nil } }
}
