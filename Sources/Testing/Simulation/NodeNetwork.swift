import ChatModel
import ClusterModel
import Replication
import Routing

/// The connections between simulated nodes, as the transport keeps them: in order while they last, and what was on
/// its way is gone with them. Nothing is doubled and nothing overtakes; but a full queue drops a message.
/// `LateMessages` adds what a relay can do.
///
/// One connection for each pair stands for the four of the transport: its lanes do not wait for each other.
final class NodeNetwork: @unchecked Sendable {
    enum Lane: Int, CaseIterable {
        case control, append, bulk, calls
    }

    private struct Connection {
        var isUp = false
        /// Counts connections; what belongs to an earlier one is lost.
        var number: UInt64 = 0
        /// Since when something waits on a cut direction.
        var stuckSince: VirtualTime?
        /// When the ends notice that the cut direction is dead.
        var givesUpAfter = VirtualTime.zero
        var earliestRedial = VirtualTime.zero
        var lastArrival: [VirtualTime] = Array(repeating: .zero, count: 2 * Lane.allCases.count)
        var held: [(direction: Int, deliver: () -> Void)] = []
        /// The end that takes the other for disconnected, although the connection is open.
        var blamer: Int?
    }

    private unowned let world: NodeWorld
    private var connections: [Connection]
    private let nodes: Int
    var cuts: FaultyNetwork
    private(set) var messages = 0
    private(set) var losses = 0

    init(_ world: NodeWorld, nodes: Int) {
        self.world = world
        self.nodes = nodes
        self.cuts = FaultyNetwork(nodes: nodes, faults: .none)
        self.connections = Array(repeating: Connection(), count: nodes * nodes)
    }

    private func place(_ one: Int, _ other: Int) -> Int { min(one, other) * self.nodes + max(one, other) }

    // MARK: Messages

    /// Carries a message to a node's loop, or loses it.
    func send(from: Int, to: Int, _ lane: Lane, _ deliver: @escaping (SimulatedNode) -> Void) {
        if let link = self.world.brokenLink { return link.send(from: from, to: to, lane, deliver) }
        self.carry(from: from, to: to, lane, deliver)
    }

    /// Over the connection between the two.
    func carry(from: Int, to: Int, _ lane: Lane, _ deliver: @escaping (SimulatedNode) -> Void) {
        self.messages += 1
        let place = self.place(from, to)
        let connection = self.connections[place]
        guard connection.isUp, connection.blamer != from, !self.world.chance.perMille(self.world.swarm.dropPerMille)
        else {
            self.losses += 1
            return
        }
        let number = connection.number
        let hand: () -> Void = { [unowned self] in
            guard self.connections[place].number == number, self.connections[place].isUp else { return }
            deliver(self.world.nodes[to])
        }
        let direction = from < to ? 0 : 1
        let key = direction * Lane.allCases.count + lane.rawValue
        let jitter = UInt64(self.world.chance.number(0...self.world.swarm.jitterMicroseconds * 2))
        let delay = VirtualTime(microseconds: UInt64(self.world.swarm.delayMilliseconds) * 1_000 + 30 + jitter)
        let arrival = max(self.world.scheduler.now + delay, connection.lastArrival[key])
        self.connections[place].lastArrival[key] = arrival
        let wait = VirtualTime(microseconds: arrival.microseconds - self.world.scheduler.now.microseconds)
        let target = self.world.nodes[to]
        self.world.scheduler.schedule(after: wait) { [unowned self] in
            guard self.connections[place].number == number else { return }
            guard self.cuts.isOpen(from: from, to: to), self.connections[place].held.isEmpty else {
                return self.hold(place, direction, target, hand)
            }
            self.world.scheduler.post(on: target.loop, hand)
        }
    }

    /// The bytes stand in the kernel until the direction is open again or the connection is given up.
    private func hold(_ place: Int, _ direction: Int, _ target: SimulatedNode, _ hand: @escaping () -> Void) {
        if self.connections[place].stuckSince == nil {
            self.connections[place].stuckSince = self.world.scheduler.now
            self.connections[place].givesUpAfter = self.world.chance.milliseconds(500...4_000)
        }
        self.connections[place].held.append(
            (direction, { [unowned self] in self.world.scheduler.post(on: target.loop, hand) }))
    }

    // MARK: Connections

    /// Every 100 ms: what is stuck for too long is given up, what is down is dialled.
    func tick() {
        for one in 0..<self.nodes {
            for other in (one + 1)..<max(one + 1, self.nodes) { self.tick(one, other) }
        }
    }

    private func tick(_ one: Int, _ other: Int) {
        let place = self.place(one, other)
        let now = self.world.scheduler.now
        let isOpen = self.cuts.isOpen(from: one, to: other) && self.cuts.isOpen(from: other, to: one)
        if self.connections[place].isUp {
            if isOpen {
                self.release(place)
            } else if let since = self.connections[place].stuckSince,
                now > since + self.connections[place].givesUpAfter
            {
                self.close(one, other)
            }
            if self.world.chance.perMille(self.world.swarm.resetPerMille) { self.close(one, other) }
        } else if isOpen, now >= self.connections[place].earliestRedial {
            self.open(one, other)
        }
    }

    private func release(_ place: Int) {
        let held = self.connections[place].held
        self.connections[place].held = []
        self.connections[place].stuckSince = nil
        for item in held { item.deliver() }
    }

    private func open(_ one: Int, _ other: Int) {
        let (first, second) = (self.world.nodes[one], self.world.nodes[other])
        guard first.isRunning, second.isRunning, !first.loop.isPaused, !second.loop.isPaused else {
            if first.isRunning, !second.isRunning { first.refused(by: second) }
            if second.isRunning, !first.isRunning { second.refused(by: first) }
            return
        }
        guard self.world.shakeHands(first, second) else { return }
        let place = self.place(one, other)
        self.connections[place].isUp = true
        self.connections[place].number += 1
        self.connections[place].stuckSince = nil
        self.connections[place].held = []
        first.connected(to: second)
        second.connected(to: first)
        self.world.brokenLink?.linkChanged(one, other, isUp: true)
    }

    func isUp(_ one: Int, _ other: Int) -> Bool { self.connections[self.place(one, other)].isUp }

    /// A node has been paused for five seconds. Its peers report it as disconnected, and it notices nothing.
    func fellSilent(_ node: SimulatedNode) {
        for peer in self.world.nodes where peer !== node && !peer.loop.isPaused && self.isUp(peer.number, node.number) {
            self.connections[self.place(peer.number, node.number)].blamer = peer.number
            peer.disconnected(from: node)
        }
    }

    func spokeAgain(_ node: SimulatedNode) {
        for peer in self.world.nodes where peer !== node {
            let place: Int = self.place(peer.number, node.number)
            guard self.connections[place].blamer == peer.number else { continue }
            self.connections[place].blamer = nil
            peer.connected(to: node)
        }
    }

    func close(_ one: Int, _ other: Int) {
        let place = self.place(one, other)
        guard self.connections[place].isUp else { return }
        self.connections[place].isUp = false
        self.connections[place].blamer = nil
        self.connections[place].number += 1
        self.connections[place].stuckSince = nil
        self.connections[place].held = []
        self.connections[place].earliestRedial = self.world.scheduler.now + self.world.chance.milliseconds(100...1_000)
        let (first, second) = (self.world.nodes[one], self.world.nodes[other])
        first.disconnected(from: second)
        second.disconnected(from: first)
        self.world.brokenLink?.linkChanged(one, other, isUp: false)
    }

    /// The process is gone: the kernel says so to its peers.
    func died(_ node: Int) {
        for other in 0..<self.nodes where other != node { self.close(node, other) }
    }
}

/// A node's end of the network.
final class NodeWire: ReplicationLinks, RouterLinks, CutLinks, @unchecked Sendable {
    private unowned let world: NodeWorld
    private unowned let node: SimulatedNode
    /// What waits for the next message on the lane of calls, by its receiver.
    private var waiting: [NodeID: [() -> Void]] = [:]

    init(_ world: NodeWorld, _ node: SimulatedNode) {
        self.world = world
        self.node = node
    }

    private func send(to node: NodeID, _ lane: NodeNetwork.Lane, _ deliver: @escaping (SimulatedNode) -> Void) {
        guard let number = self.world.number(of: node), number != self.node.number else { return }
        if lane == .calls { self.sendWaiting(to: node) }
        self.world.network.send(from: self.node.number, to: number, lane, deliver)
    }

    private func send(
        _ kind: LateMessages.Kind, to node: NodeID, _ lane: NodeNetwork.Lane = .calls, mayWait: Bool = false,
        _ deliver: @escaping (SimulatedNode) -> Void
    ) {
        guard let number = self.world.number(of: node), number != self.node.number else { return }
        let send = { [unowned self] in self.world.late.send(kind, from: self.node.number, to: number, lane, deliver) }
        guard mayWait else {
            if lane == .calls { self.sendWaiting(to: node) }
            return send()
        }
        if self.waiting[node] == nil {
            self.world.scheduler.schedule(after: .milliseconds(250), on: self.node.loop) { self.sendWaiting(to: node) }
        }
        self.waiting[node, default: []].append(send)
    }

    private func sendWaiting(to node: NodeID) {
        for send in self.waiting.removeValue(forKey: node) ?? [] { send() }
    }

    /// Now and then in the binary form, since all would be slow.
    private func passed<Value: Wire>(_ value: Value) -> Value {
        guard self.world.chance.percent(3) else { return value }
        do throws(WireError) {
            return try Value(encoded: value.encoded)
        } catch {
            self.world.oracle.fail("n\(self.node.number) sent what can not be read: \(error)")
            return value
        }
    }

    // MARK: ReplicationLinks, RouterLinks

    func send(_ batch: RaftBatch, to node: NodeID, isControl: Bool) {
        let batch = self.passed(batch)
        let from = self.node.id
        self.send(to: node, isControl ? .control : .append) { $0.host?.received(batch, from: from) }
    }
    func send(_ heartbeat: NodeHeartbeat, to node: NodeID) {
        let heartbeat = self.passed(heartbeat)
        self.send(to: node, .control) { $0.host?.received(heartbeat) }
    }
    func send(_ message: HostMessage, to node: NodeID) {
        let message = self.passed(message)
        let from = self.node.id
        self.send(to: node, .bulk) { $0.host?.received(message, from: from) }
    }
    func deliver(_ items: [FeedItem], to node: NodeID, mayWait: Bool) {
        let batch = self.passed(FeedBatch(from: self.node.id, items: items))
        self.send(.feed, to: node, mayWait: mayWait) { $0.router?.subscriptions.received(batch) }
    }
    func send(_ batch: CommandBatch, to node: NodeID) {
        let batch = self.passed(batch)
        self.world.late.forwarded(batch)
        self.send(.commands, to: node) { $0.router?.received(batch) }
    }
    func send(_ batch: ResultBatch, to node: NodeID, afterFeeds: Bool) {
        let batch = self.passed(batch)
        // A node chooses by bytes. Batches are small here, and some should overtake others.
        let lane: NodeNetwork.Lane = batch.results.count == 1 && !afterFeeds ? .control : .calls
        let kind: LateMessages.Kind = batch.results.allSatisfy(\.outcome.isLogged) ? .results : .declines
        self.send(kind, to: node, lane) { sender in
            sender.router?.received(batch)
            sender.world.late.answered(batch, at: sender)
        }
    }
    func send(_ changes: [InterestChange], to node: NodeID, mayWait: Bool) {
        let batch = self.passed(InterestBatch(from: self.node.id, changes: changes))
        self.send(.interest, to: node, mayWait: mayWait) { $0.router?.subscriptions.received(batch) }
    }
    func isConnected(_ node: NodeID) -> Bool { self.node.peers.contains(node) }

    func read(_ request: ReadRequest, at node: NodeID, completion: @escaping @Sendable (ReadReply) -> Void) {
        let request = self.passed(request)
        let call = ReadCall(completion)
        let own = self.node
        own.world.scheduler.schedule(after: .seconds(2), on: own.loop) { call.complete(.unavailable) }
        self.send(to: node, .calls) { [world] target in
            guard let router = target.router else { return }
            router.serve(request) { reply in
                world.network.send(from: target.number, to: own.number, .calls) { _ in call.complete(reply) }
            }
        }
    }
    func groups(ledBy node: NodeID) async -> [GroupStatus] { [] }
    func groups(ledBy node: NodeID, completion: @escaping @Sendable ([GroupStatus]?) -> Void) { completion(nil) }
    func deadMembers(seenBy node: NodeID, completion: @escaping @Sendable (Set<NodeID>?) -> Void) { completion(nil) }
    func gossip(about node: NodeID) -> String { self.isConnected(node) ? "alive" : "dead" }

    // MARK: CutLinks

    var peers: [NodeID] { self.node.peers.sorted() }

    func ask(_ request: CutRequest, of node: NodeID, completion: @escaping @Sendable (CutReport?) -> Void) {
        let (request, own) = (self.passed(request), self.node.number)
        // On a real node the call waits for a task, so it may be late by many commits, and even later than the next call.
        let wait = self.world.chance.percent(20) ? self.world.chance.milliseconds(1...150) : .zero
        self.world.scheduler.schedule(after: wait, on: self.node.loop) {
            self.send(request, from: own, to: node, completion)
        }
    }

    private func send(
        _ request: CutRequest, from own: Int, to node: NodeID, _ completion: @escaping @Sendable (CutReport?) -> Void
    ) {
        self.send(to: node, .calls) { target in
            target.host?.serve(request) { [self, number = target.number] report in
                let report = self.passed(report)
                self.world.network.send(from: number, to: own, .calls) { _ in completion(report) }
            }
        }
    }
}

/// A read under way to another node; answered once.
private final class ReadCall: @unchecked Sendable {
    private var completion: (@Sendable (ReadReply) -> Void)?

    init(_ completion: @escaping @Sendable (ReadReply) -> Void) { self.completion = completion }

    func complete(_ reply: ReadReply) {
        self.completion?(reply)
        self.completion = nil
    }
}
