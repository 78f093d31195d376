import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Routing

// What people do all day.

extension NodeWorld {
    func beginLoad() {
        self.oracle.changesMessages = self.swarm.historyPercent > 0
        for number in 0..<self.swarm.readers {
            let reader = SimulatedReader(self, number, self.users[number % self.users.count])
            self.readers.append(reader)
            reader.connect()
        }
        for client in 0..<self.swarm.clients { self.act(client) }
        if self.profile == .commands {
            self.oracle.clients = Set(self.users.map(\.user))
            SampleLoad(self).begin()
        }
    }

    private func act(_ client: Int) {
        guard !self.isHealed else { return }
        let actor = self.users[client % self.users.count]
        // Each client waits for its answer, but for a few: a hung shard must not silence everybody.
        let next: () -> Void = { [unowned self] in
            let pause = self.chance.number(0...self.swarm.pauseMilliseconds * 2_000)
            self.scheduler.schedule(after: VirtualTime(microseconds: UInt64(pause))) { self.act(client) }
        }
        let waits = self.chance.percent(80)
        if !waits { next() }
        self.actOnce(actor) { if waits { next() } }
    }

    private func actOnce(_ actor: Principal, _ done: @escaping () -> Void) {
        guard let channel = self.chance.pick(self.channelIDs) else { return }
        if self.chance.percent(self.swarm.creationPercent) { self.beginCreation(by: actor) }
        if self.chance.percent(self.swarm.readPercent) {
            self.read(channel, actor, done)
        } else if self.chance.percent(self.swarm.membershipPercent) {
            ClientRequest(self, self.membershipChange(channel, actor)) { _ in done() }.begin()
        } else if self.swarm.historyPercent > 0, self.chance.percent(self.swarm.historyPercent) {
            self.actOnHistory(of: channel, actor, done)
        } else if self.swarm.flurryPercent > 0, self.chance.percent(self.swarm.flurryPercent) {
            // One connection's, as long as its node lives.
            let node = self.anyRunningNode()
            for _ in 0..<self.chance.number(1...4) { ClientRequest(self, self.post(channel, actor)).begin(at: node) }
            ClientRequest(self, self.post(channel, actor)) { _ in done() }.begin(at: node)
        } else {
            ClientRequest(self, self.post(channel, actor)) { _ in done() }.begin()
        }
    }

    private func post(_ channel: ChannelID, _ actor: Principal) -> any Command {
        self.texts += 1
        let text = "message \(self.texts)"
        let key = IdempotencyKey(user: actor.user, key: text, fingerprint: UInt64(self.texts))
        let content = MessageContent(text: text, clientID: nil, thread: nil)
        return PostMessage(channel, content, by: actor, key)
    }

    private func membershipChange(_ channel: ChannelID, _ actor: Principal) -> any Command {
        let owner = self.owner(of: channel)
        let other = self.chance.pick(self.users.filter { $0 != owner }) ?? actor
        switch self.chance.number(0...4) {
        case 0, 1: return AddMember(channel, other.user, by: owner)
        case 2: return LeaveChannel(channel, by: other)
        case 3: return JoinChannel(channel, by: other)
        default: return RemoveMember(channel, other.user, by: owner)
        }
    }

    private func read(_ channel: ChannelID, _ actor: Principal, _ done: @escaping () -> Void) {
        guard let node = self.anyRunningNode(), let router = node.router else { return done() }
        let isLocal = self.chance.percent(40)
        let floor = isLocal ? 0 : self.oracle.acknowledged[channel] ?? 0
        self.reads += 1
        var isDone = false
        let end = {
            if !isDone { done() }
            isDone = true
        }
        let query: any Query =
            self.chance.percent(50)
            ? GetHistory(channel, viewer: actor, .newest, limit: 20)
            : GetEvents(channel, viewer: actor, after: floor > 5 ? floor - 5 : 0, limit: 20)
        let box = UncheckedBox(end)
        router.ask(query, consistency: isLocal ? .local : .linearizable) { [unowned self] result in
            if case .failure(let error) = result { self.brokenLink?.requestFailed(error) }
            if case .success(.events(let events, let head)) = result {
                self.oracle.shown(events, head: head, of: channel, to: actor.user, floor: floor)
            } else if case .success(.views(let views, let head)) = result {
                self.oracle.shown(views, head: head, of: channel, to: actor.user, floor: floor)
            }
            box.value()
        }
        self.scheduler.schedule(after: .seconds(5)) { end() }  // Its node may die.
    }
}

/// For closures of a world, which has one thread.
struct UncheckedBox<Value>: @unchecked Sendable {
    let value: Value
    init(_ value: Value) { self.value = value }
}
