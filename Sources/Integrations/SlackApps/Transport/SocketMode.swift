import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import Logging
import NIOCore
import Synchronization
import Telemetry

/// Socket Mode across the cluster: admits connections, and finds one for each envelope. Thread-safe.
///
/// Nothing about connections is replicated. A node without one asks its peers and remembers who had it.
package final class SocketMode: Sendable {
    private struct Peers {
        let system: ClusterActorSystem
        let connected: @Sendable () -> [NodeID]
    }

    private static let questionTimeout = Duration.seconds(1)

    private let chat: any ChatService
    private let logger: Logger
    private let local: LocalConnections
    private let tickets = SocketTickets()
    private let peers = Mutex<Peers?>(nil)
    /// The node that last had a connection of each app.
    private let hints = Mutex<[UserID: NodeID]>([:])

    init(chat: any ChatService, metrics: Metrics, logger: Logger) {
        self.chat = chat
        self.logger = logger
        self.local = LocalConnections(chat: chat, metrics: metrics)
    }

    /// Answers other nodes from now on, and asks them. Call it once.
    package func join(_ system: ClusterActorSystem, peers: @escaping @Sendable () -> [NodeID]) {
        system.registerDirectCall(.appAvailability) { [local] (_, bot: UserID, call) in
            call.answer(local.availability(of: bot))
        }
        system.registerDirectCall(.appEnvelope) { [local] (_, request: EnvelopeRequest, call) in
            local.send(request) { call.answer(EnvelopeReply($0)) }
        }
        system.registerDirectCall(.appTicket) { [tickets] (_, ticket: SocketTicket, call) in
            call.answer(TicketReply(tickets.redeem(ticket)))
        }
        self.peers.withLock { $0 = Peers(system: system, connected: peers) }
    }

    // MARK: Connecting

    /// A ticket for one connection of the app whose app token `actor` has shown.
    package func ticket(for actor: Principal) -> String { self.tickets.issue(to: actor, by: self.chat.nodeID).text }

    /// Uses up the ticket.
    ///
    /// - Returns: whose it is; nil if it is not valid or its app has lost the right to connect.
    /// - Throws: if the node that issued it does not respond, or this node's copy of the directory is behind.
    package func redeem(_ text: String) async throws -> Principal? {
        guard let ticket = SocketTicket(text) else { return nil }
        guard await self.chat.awaitCurrentDirectory() else { throw ServiceError.unavailable(retryAfterSeconds: 1) }
        let session: SessionID?
        if ticket.issuer == self.chat.nodeID {
            session = self.tickets.redeem(ticket)
        } else {
            guard self.chat.directory.registry.nodes.contains(where: { $0.id == ticket.issuer }) else { return nil }
            let reply: TicketReply = try await self.call(.appTicket, at: ticket.issuer, ticket)
            session = reply.session
        }
        guard let session else { return nil }
        let actor = Principal(user: ticket.bot, role: .member, session: session)
        // This node's copy of the directory may be behind the issuer's.
        for _ in 0..<20 where ticket.issuer != self.chat.nodeID && !self.local.allows(actor) {
            try await Task.sleep(for: .milliseconds(50))
        }
        return self.local.allows(actor) ? actor : nil
    }

    /// Greets the app on a socket whose ticket was redeemed. Call it on `loop`.
    package func connect(_ output: any AppSocketOutput, of actor: Principal, on loop: any EventLoop) -> AppConnection {
        self.local.add(output, of: actor, on: loop)
    }

    /// Asks this node's apps to connect elsewhere, and waits until they have left.
    package func drain() async { await self.local.drain() }

    /// Accepts connections again after a drain.
    package func resume() { self.local.resume() }

    // MARK: Sending

    func isConnected(_ bot: UserID) async -> Bool { await self.locate(bot).availability != .absent }

    func send(_ envelope: Envelope, to bot: UserID) async -> AppAnswer {
        let request = EnvelopeRequest(envelope, to: bot, acceptsStalled: false)
        if let answer = await self.send(request, at: self.chat.nodeID) { return answer }
        if let node = self.hints.withLock({ $0[bot] }), self.connectedPeers.contains(node),
            let answer = await self.send(request, at: node)
        {
            return answer
        }
        let deadline = ContinuousClock.now + .seconds(2)
        repeat {
            let (node, availability) = await self.locate(bot)
            if availability == .absent { break }
            let request = EnvelopeRequest(envelope, to: bot, acceptsStalled: true)
            if availability != .reconnecting, let answer = await self.send(request, at: node) { return answer }
            guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { break }
        } while ContinuousClock.now < deadline
        return .notConnected
    }

    /// - Returns: nil if the envelope was certainly not sent.
    private func send(_ request: EnvelopeRequest, at node: NodeID) async -> AppAnswer? {
        guard node != self.chat.nodeID else {
            return await withCheckedContinuation { continuation in
                self.local.send(request) { continuation.resume(returning: $0) }
            }
        }
        do {
            let timeout = AppPayload.timeout + Self.questionTimeout
            let reply: EnvelopeReply = try await self.call(.appEnvelope, at: node, request, within: timeout)
            self.remember(reply.answer == nil ? nil : node, for: request.bot)
            return reply.answer
        } catch CallError.tooLarge {
            return AppAnswer(.unreachable, "The payload is larger than 1 MiB.")
        } catch {
            self.remember(nil, for: request.bot)
            self.logger.debug("Cannot forward an envelope", metadata: ["member": "\(node.short)", "error": "\(error)"])
            return AppAnswer(.unanswered, "The node with the app's connection did not respond.")
        }
    }

    /// The first node with a working connection, or else the best of all.
    private func locate(_ bot: UserID) async -> (node: NodeID, availability: Availability) {
        let own = (node: self.chat.nodeID, availability: self.local.availability(of: bot))
        guard own.availability != .ready else { return own }
        return await withTaskGroup(of: (node: NodeID, availability: Availability).self) { tasks in
            for node in self.connectedPeers {
                // A node that does not respond cannot deliver either.
                tasks.addTask { (node, (try? await self.call(.appAvailability, at: node, bot)) ?? .absent) }
            }
            var best = own
            while best.availability != .ready, let found = await tasks.next() {
                if found.availability > best.availability { best = found }
            }
            tasks.cancelAll()
            return best
        }
    }

    private func remember(_ node: NodeID?, for bot: UserID) {
        self.hints.withLock { hints in
            // Deleted apps leave their entries behind.
            if hints.count > BotApp.countMax { hints = [:] }
            hints[bot] = node
        }
    }

    private var connectedPeers: [NodeID] { self.peers.withLock { $0 }?.connected() ?? [] }

    private func call<Reply: Wire>(
        _ target: CallTarget, at node: NodeID, _ argument: some Wire, within timeout: Duration = questionTimeout
    ) async throws -> Reply {
        guard let system = self.peers.withLock({ $0?.system }) else { throw CallError.unreachable }
        return try await system.call(
            target, at: ActorAddress(node: node, kind: target.kind), argument, timeout: timeout)
    }
}
