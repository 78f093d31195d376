import ChatModel
import ClusterModel
import MemoryProjection
import Placement
import Testing

@testable import ChatMachine

/// A directory and three shards. Ada administrates; Grace and Linus are members.
struct HoldRig {
    static let map = ShardMap(shardCount: 3)
    static let admin = actor(ada, .admin)
    static let first = HoldID(high: 6, low: 1)
    static let second = HoldID(high: 6, low: 2)
    /// Ada's channels, in another shard than Grace's account.
    static let rooms: [ChannelID] = (1...99).map(channel).filter {
        Self.map.owner(of: .channel($0)) != Self.map.owner(of: .user(user(grace)))
    }
    static var open: ChannelID { Self.rooms[0] }
    static var closed: ChannelID { Self.rooms[1] }

    var rigs: [Rig] = HoldRig.map.shardsAndDirectory.map { Rig(shard: $0, map: HoldRig.map) }
    /// Effects for which this is true stay in their outboxes, with all later ones of their lanes.
    var isDelayed: (OutboxEntry) -> Bool = { _ in false }

    init() {
        self.rigs[0].machine.registration = .open
        for person in [ada, grace, linus] {
            var record = account(person, role: person == ada ? .admin : .member)
            (record.displayName, record.email) = ("Person \(person)", "\(person)@example.org")
            let name = UniqueName(kind: .user, name: record.username)
            self.apply(ReserveAccount(name, record.id, displayName: "", invite: nil))
            self.apply(CreateUser(record))
            self.apply(ConfirmName(name, .user(record.id)))
        }
        self.rigs[0].machine.registration = .invite
        for (id, name, type) in [(Self.open, "open", ChannelType.public), (Self.closed, "closed", .private)] {
            self.apply(
                CreateNamedChannel(NewChannel(id: id, name: name, folded: name, type: type, topic: ""), by: Self.admin))
        }
    }

    subscript(key: ShardKey) -> Rig {
        get { self.rigs[Int(Self.map.owner(of: key).rawValue)] }
        set { self.rigs[Int(Self.map.owner(of: key).rawValue)] = newValue }
    }

    /// Also delivers its effects, and theirs.
    @discardableResult
    mutating func apply(_ command: any Command) -> CommandResult {
        let result = self[command.shardKey].apply(command)
        self.deliver()
        return result
    }

    mutating func deliver() {
        while let entry = self.nextEffect {
            self[entry.target].apply(ApplyEffect(entry))
            self[.shard(entry.source)].apply(
                OutboxDelivered(target: Self.map.owner(of: entry.target), through: entry.position))
        }
    }

    private var nextEffect: OutboxEntry? {
        for rig in self.rigs {
            var blocked: Set<ShardID> = []
            for entry in rig.machine.outbox {
                let target = Self.map.owner(of: entry.target)
                if self.isDelayed(entry) { blocked.insert(target) }
                if !blocked.contains(target) { return entry }
            }
        }
        return nil
    }

    mutating func idle(hours: Int) {
        for _ in 0..<hours {
            for place in self.rigs.indices { self.rigs[place].idle(hours: 1) }
            self.deliver()
        }
    }

    @discardableResult
    mutating func hold(_ scope: HoldScope, id: HoldID = HoldRig.first) -> CommandResult {
        self.apply(CreateHold(id, name: "Dispute", scope, by: Self.admin))
    }

    /// Lets the seven days pass, and the steps of erasing.
    mutating func release(_ id: HoldID = HoldRig.first) {
        #expect(self.apply(SetHoldReleased(id, true, by: Self.admin)) == .done)
        self.idle(hours: 7 * 24 + 3)
    }

    @discardableResult
    mutating func post(
        _ text: String, in room: ChannelID = HoldRig.closed, by author: UInt64 = ada, files: [FileID] = []
    ) throws -> MessageID {
        let content = MessageContent(text: text, clientID: nil, thread: nil, files: files.map { AttachedFile($0) })
        let result = self.apply(PostMessage(room, content, by: actor(author)))
        return try #require(result.event).messageID
    }

    @discardableResult
    mutating func delete(_ message: MessageID) -> CommandResult {
        self.apply(DeleteMessage(message, asModerator: false, by: actor(ada)))
    }

    mutating func upload(_ number: UInt64) -> FileID {
        let id = file(number, in: Self.map.owner(of: .channel(Self.closed)).rawValue)
        self[.channel(Self.closed)].upload(id, home: .channel(Self.closed))
        return id
    }

    func read<Asked: Query>(_ query: Asked) throws -> Asked.Answer {
        let answer = try self[query.shardKey].read(query)
        if case .refused(let refusal) = answer { throw refusal }
        let value: Asked.Answer? = Asked.result.unwrap(answer)
        guard let value else { throw Refusal.invalid }
        return value
    }

    func state(of id: HoldID = HoldRig.first) -> Hold.State? { self.rigs[0].machine.holds.originals[id]?.state }

    func covered(by id: HoldID = HoldRig.first) throws -> Set<ChannelID> {
        let pages = try Self.map.shards.map { try self.read(ListHeldChannels(id, in: $0, after: nil, limit: 99)) }
        return Set(pages.joined().map(\.view.state.channel.id))
    }

    /// Read in pages of two.
    func events(of room: ChannelID = HoldRig.closed, by id: HoldID = HoldRig.first) throws -> [DurableEvent] {
        var events: [DurableEvent] = []
        var next: UInt64? = 0
        while let after = next {
            let page = try self.read(GetHeldEvents(id, room, after: after, limit: 2))
            events += page.events
            next = page.next
        }
        return events
    }

    /// Of messages and their edits.
    func texts(of room: ChannelID = HoldRig.closed, by id: HoldID = HoldRig.first) throws -> [String] {
        try self.events(of: room, by: id).compactMap { event in
            switch event.body {
            case .messageCreated(let content): content.text
            case .messageEdited(let view): view.content.text
            default: nil
            }
        }
    }

    /// Rows that exist only because something erased is kept.
    var heldRows: Int {
        let items = [ItemKind.heldEvent, .heldSize].map(\.rawValue)
        let records = [RecordKind.heldEvents, .heldFile, .heldPerson].map(\.rawValue)
        return self.rigs.reduce(0) { count, rig in
            count + rig.rows.items.keys.count { items.contains($0.kind) }
                + rig.rows.records.keys.count { records.contains($0.kind) }
        }
    }

    func checkRecords(sourceLocation: SourceLocation = #_sourceLocation) throws {
        for rig in self.rigs {
            var loaded = try rig.restored()
            loaded.incarnation = rig.machine.incarnation
            #expect(loaded.holds == rig.machine.holds, sourceLocation: sourceLocation)
            #expect(loaded == rig.machine, sourceLocation: sourceLocation)
        }
    }

    /// Restores the cluster as it is now, a day later.
    mutating func refound(later: HoldRig, dropping files: [FileID] = []) {
        let now = self.rigs[0].now.advanced(byMilliseconds: ShardMachine.dayMilliseconds)
        var plan = Refounding(
            source: ClusterID(high: 1, low: 1), point: "2025-06-15T15:06:40Z", now: now,
            secrets: ClusterSecrets(tokenSigningKey: [9], tokenKeyID: "key", macKey: [9]), label: 7
        ) { _, _ in .zero }
        plan.undoesHolds = self.rigs[0].machine.hasOtherHolds(than: later.rigs[0].machine)
        for place in self.rigs.indices {
            var rig = self.rigs[place]
            var effects = ApplyEffects()
            (rig.now, rig.index) = (now, rig.index.next())
            rig.machine.refound(plan, at: rig.index, later: later.rigs[place].machine, dropping: files, into: &effects)
            rig.rows.take(effects.changes)
            self.rigs[place] = rig
        }
    }
}
