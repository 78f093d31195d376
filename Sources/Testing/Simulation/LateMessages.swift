import ChatModel
import ClusterModel
import Routing

/// Delays and repeats what routers send each other, as a paused relay does: a frame can arrive seconds after later ones,
/// across a reconnect, and at the next process of its receiver.
///
/// The real transport never doubles a frame. A router relies on that in one case: a command that a node has declined
/// without logging it counts as not applied (decision 0025). So a decline is never repeated, and a command only after its
/// sender has got a result from the log. Everything else is repeated freely.
final class LateMessages {
    enum Kind {
        case commands, results, feed, interest
        /// Results of which one declines its command.
        case declines
    }

    private struct Request: Hashable {
        let sender: NodeID
        let number: UInt64
    }

    private unowned let world: NodeWorld
    private var held: [Int: () -> Void] = [:]
    private var commandsToRepeat: [Request: CommandBatch.Item] = [:]
    private(set) var delays: Int = 0
    private(set) var repeats: Int = 0
    /// For scripts: the messages that wait for `releaseAll`, by their kind and the number of their sender.
    var holds: ((Kind, Int) -> Bool)?

    init(_ world: NodeWorld) { self.world = world }

    func send(_ kind: Kind, from: Int, to: Int, _ lane: NodeNetwork.Lane, _ deliver: @escaping (SimulatedNode) -> Void)
    {
        let isScripted: Bool = self.holds?(kind, from) == true
        let mayRelay: Bool = self.world.isFaulty && self.world.network.isUp(from, to)
        if isScripted || (mayRelay && self.world.chance.perMille(self.world.swarm.latePerMille)) {
            self.delays += 1
            self.world.say(self.world.nodes[from], "is delayed", "\(kind) for n\(to)")
            self.hold(for: to, isTimed: !isScripted, deliver)
        } else {
            self.world.network.send(from: from, to: to, lane, deliver)
        }
        guard mayRelay, kind != .commands, kind != .declines,
            self.world.chance.perMille(self.world.swarm.repeatPerMille)
        else { return }
        self.repeats += 1
        self.hold(for: to, isTimed: true, deliver)
    }

    /// Chooses the commands to repeat. Before data version 6 a router promises nothing about a second copy.
    func forwarded(_ batch: CommandBatch) {
        for item in batch.commands
        where item.ticket != nil && self.world.chance.perMille(self.world.swarm.repeatPerMille) {
            self.commandsToRepeat[Request(sender: batch.from, number: item.request)] = item
        }
    }

    func answered(_ batch: ResultBatch, at sender: SimulatedNode) {
        guard self.world.isFaulty, let leader = self.world.number(of: batch.from) else { return }
        for result in batch.results where result.outcome.isLogged {
            let request = Request(sender: sender.id, number: result.request)
            guard let item = self.commandsToRepeat.removeValue(forKey: request) else { continue }
            let copy = CommandBatch(from: sender.id, commands: [item])
            self.repeats += 1
            self.hold(for: leader, isTimed: true) { $0.router?.received(copy) }
        }
    }

    /// Delivers everything that waits, in its order.
    func releaseAll() {
        for number in self.held.keys.sorted() { self.release(number) }
    }

    func forgetAll() {
        self.held = [:]
        self.holds = nil
    }

    private func hold(for receiver: Int, isTimed: Bool, _ deliver: @escaping (SimulatedNode) -> Void) {
        let number: Int = self.delays + self.repeats
        let node: SimulatedNode = self.world.nodes[receiver]
        self.held[number] = { node.world.scheduler.post(on: node.loop) { deliver(node) } }
        guard isTimed else { return }
        // A short delay reorders. A long one outlasts the router's resend and its deadline.
        let delay: VirtualTime = self.world.chance.milliseconds(self.world.chance.percent(50) ? 1...300 : 1_000...8_000)
        self.world.scheduler.schedule(after: delay) { [unowned self] in self.release(number) }
    }

    private func release(_ number: Int) { self.held.removeValue(forKey: number)?() }
}

extension ForwardedOutcome {
    /// Whether a log has used up the command's ticket.
    var isLogged: Bool {
        switch self {
        case .applied(let result): result != .refused(.unsupportedVersion)
        case .posted, .repeated: true
        case .notLeader, .overloaded, .storageFull, .superseded: false
        }
    }
}
