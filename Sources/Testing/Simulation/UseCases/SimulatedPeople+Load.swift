import ChatModel
import ClusterModel
import Placement
import Routing
import UseCases

// What people do at random. Half of the writes are followed by their opposite, which shows a command that is applied late.

extension SimulatedPeople {
    /// A stopped shard must not silence everybody, so people do not wait for each other.
    private static let openMax: Int = 30

    func begin() { self.signUp(invite: nil) { [unowned self] in self.act() } }

    /// The shard of somebody who is at work.
    var busyShard: ShardID? { self.pick(self.people).map { self.world.shardMap.shard(of: .user($0.id)) } }

    private func act() {
        guard !self.world.isHealed else { return }
        let pause: VirtualTime = self.world.chance.milliseconds(0...2 * self.world.swarm.pauseMilliseconds)
        self.world.scheduler.schedule(after: pause) { [unowned self] in self.act() }
        guard self.open.count < Self.openMax, let person = self.pick(self.people) else { return }
        let active: Int = self.people.count { !self.isSet(.deactivated($0.id)) }
        if self.percent(active < 4 ? 35 : 3) { return self.admitSomebody() }
        if self.percent(self.workspace.channels.count < 3 ? 35 : 4) {
            return self.createChannel(named: self.contested("room"), self.percent(60) ? .public : .private, by: person)
        }
        // The others use their old token, which must be refused.
        if self.isSet(.ended(person.grant.session)), self.percent(60) { return self.signIn(person) }
        switch self.world.chance.number(0...99) {
        case 0..<25: self.administer()
        case 25..<33: self.actOnAccount(of: person)
        case 33..<58: self.actOnChannel(by: person)
        default: self.actOnMessages(by: person)
        }
    }

    private func admitSomebody() {
        if let invite = self.unusedInvites.popLast() { return self.signUp(as: self.contested("user"), invite: invite) }
        self.invite { [unowned self] invite in
            // Sometimes two people have the link.
            for _ in 0..<(self.percent(20) ? 2 : 1) { self.signUp(as: self.contested("user"), invite: invite) }
        }
    }

    private func administer() {
        guard let person = self.pick(Array(self.people.dropFirst())) else { return }
        let user: UserID = person.id
        switch self.world.chance.number(0...19) {
        case 0..<9:
            self.setRole(
                self.percent(50) ? .admin : .moderator, of: user, then: self.sometimes { $0.setRole(.member, of: user) }
            )
        case 9..<12:
            guard let group = self.pick(self.workspace.groups)?.id, self.percent(80) else { return self.createGroup() }
            self.setMember(true, user, of: group, then: self.sometimes { $0.setMember(false, user, of: group) })
        case 12..<15: self.deactivate(user, nil)
        case 15..<19:
            self.writeMuch(by: person)
            self.deactivate(user, self.percent(70) ? .redact : .keep, then: self.sometimes { $0.deactivate(user, nil) })
        default:
            self.writeMuch(by: person)
            self.erase(user, messages: self.percent(70) ? .delete : .keep)
        }
    }

    /// Writes that are in flight when their author is deactivated.
    private func writeMuch(by person: Person) {
        for channel in self.workspace.channels.prefix(6) {
            if self.isSet(.member(channel.id, person.id)) {
                self.post(in: channel.id, by: person)
            } else if channel.type == .public {
                self.setMember(true, person.id, of: channel.id, by: person) { [unowned self] in
                    self.post(in: channel.id, by: person)
                }
            }
        }
    }

    private func actOnAccount(of person: Person) {
        switch self.world.chance.number(0...7) {
        case 0..<3: self.refresh(person)
        case 3: if person !== self.administrator { self.signOut(person) }
        case 4: self.createBot(by: person)
        case 5:
            if let other = self.pick(self.people.filter { $0 !== person }) {
                self.openDirect(with: other.id, by: person)
            }
        default:
            guard let bot = self.pick(self.bots),
                let channel = self.pick(self.workspace.channels.filter { $0.type == .public })
            else { return self.createBot(by: person) }
            self.post(in: channel.id, by: bot)
        }
    }

    private func actOnChannel(by person: Person) {
        guard let found = self.pick(self.workspace.channels.filter { !$0.type.isDirectOrGroup }) else { return }
        let (channel, user): (ChannelID, UserID) = (found.id, person.id)
        let owner: Person = self.percent(85) ? self.people.first { $0.id == found.creator } ?? person : person
        switch self.world.chance.number(0...11) {
        case 0..<3: self.setMember(true, user, of: channel, as: self.percent(30) ? .owner : nil, by: owner)
        case 3..<5:
            self.setMember(
                true, user, of: channel, by: owner,
                then: self.sometimes { $0.setMember(false, user, of: channel, by: owner) })
        case 5: self.setMember(false, user, of: channel, by: self.percent(50) ? person : owner)
        case 6..<9:
            self.change(
                channel, name: self.contested("room") ?? "room-\(self.nextWord())", setsTopic: self.percent(50),
                by: owner)
        case 9: self.change(channel, name: nil, setsTopic: true, by: owner)
        default:
            guard !self.isSet(.archived(channel)) else { return self.setArchived(false, channel, by: owner) }
            self.setArchived(
                true, channel, by: owner, then: self.sometimes { $0.setArchived(false, channel, by: owner) })
        }
    }

    private func actOnMessages(by person: Person) {
        let own: [ObservedWorkspace.Channel] = self.workspace.channels.filter { self.isSet(.member($0.id, person.id)) }
        guard let channel = self.pick(own.isEmpty || self.percent(15) ? self.workspace.channels : own) else { return }
        let messages: [WorkspaceHistory.Message] = self.workspace.history.messages.filter {
            $0.id.channel == channel.id
        }
        switch self.world.chance.number(0...9) {
        case 0: self.read(channel, by: person)
        case 1: self.schedule(in: channel.id, afterMilliseconds: self.world.chance.number(500...4_000), by: person)
        case 2..<4 where messages.contains { $0.author == person.id }:
            guard let message = self.pick(messages.filter { $0.author == person.id })?.id else { return }
            self.edit(message, by: person, then: self.sometimes { $0.edit(message, by: person) })
        case 4..<6 where !messages.isEmpty:
            guard let message = self.pick(messages)?.id else { return }
            self.setReaction(
                true, to: message, by: person, then: self.sometimes { $0.setReaction(false, to: message, by: person) })
        default:
            let handles: [String] = self.people.map(\.username) + self.workspace.groups.map(\.handle)
            self.post(in: channel.id, mentioning: self.percent(30) ? self.pick(handles) : nil, by: person)
        }
    }

    private func sometimes(_ work: @escaping (SimulatedPeople) -> Void) -> () -> Void {
        { [unowned self] in if self.percent(50) { work(self) } }
    }

    /// One of a few names, or nil for a unique one.
    private func contested(_ prefix: String) -> String? {
        self.percent(40) ? "\(prefix)-\(self.world.chance.number(2...4))" : nil
    }

    private func isSet(_ register: Register) -> Bool { self.workspace.history.isSet(register) }
    private func percent(_ percent: Int) -> Bool { self.world.chance.percent(percent) }
    private func pick<Element>(_ elements: [Element]) -> Element? { self.world.chance.pick(elements) }
}
