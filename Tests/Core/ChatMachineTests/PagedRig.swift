import ChatModel
import ClusterModel
import MemoryProjection
import Testing

@testable import ChatMachine

/// Applies each command to a machine with all history in memory, and to one that begins each command with all old pages
/// on disk. It counts what the second one fetches.
struct PagedRig {
    var whole: Rig
    private var paged: ShardMachine
    /// By the last command.
    private(set) var fetched: Int = 0
    /// By any one command.
    private(set) var mostFetched: Int = 0

    /// - Parameter rig: one of `Rig.paging()`.
    init(_ rig: Rig) throws {
        (self.whole, self.paged) = (rig, rig.machine)
        try #require(!rig.machine.oldPages.isEmpty)
    }

    @discardableResult
    mutating func apply(_ command: any Command) throws -> CommandResult {
        for page in self.paged.oldPages { self.paged.evict(page) }
        let logged: LoggedCommand = LoggedCommand(at: self.whole.now, command: command, rules: self.whole.rules)
        let index: LogIndex = self.whole.index.next()
        self.fetched = 0
        while true {
            var copy: ShardMachine = self.paged
            var effects: ApplyEffects = ApplyEffects()
            let (result, missing) = PageFaults.collect { copy.apply(logged, at: index, into: &effects) }
            if missing.isEmpty {
                self.paged = copy
                self.mostFetched = max(self.mostFetched, self.fetched)
                let expected: CommandResult = self.whole.apply(command)
                try #require(result == expected)
                try #require(effects.changes == self.whole.effects.changes)
                return result
            }
            for range in missing {
                let page: HistoryPage = try self.page(range)
                try self.paged.install(page)
            }
            self.fetched += missing.count
        }
    }

    mutating func receive(_ effect: ShardEffect) throws {
        let position: OutboxPosition = OutboxPosition(index: self.whole.index.next(), ordinal: 0)
        try self.apply(
            ApplyEffect(
                OutboxEntry(source: ShardID(999), position: position, target: .channel(general), effect: effect)))
    }

    /// Applies `TimersDue` until nothing is due.
    mutating func finish() throws {
        var steps: Int = 0
        while let due = self.whole.machine.nextTimer, due <= self.whole.now {
            steps += 1
            try #require(steps < 100, "the steps do not end")
            try self.apply(TimersDue())
        }
    }

    /// `MemoryProjection.page` would read all events of the channel for each page.
    private func page(_ range: PageRange) throws -> HistoryPage {
        let index: MessageIndex = try #require(self.whole.machine.channels[range.id.channel]?.index)
        var records: [HistoryPage.Record] = []
        for (place, value) in self.whole.rows.records {
            guard let kind = RecordKind(rawValue: place.kind), HistoryPage.recordKinds.contains(kind),
                let message = ItemKey.message(place.key), message.channel == range.id.channel,
                range.seqs.contains(message.seq)
            else { continue }
            records.append(HistoryPage.Record(kind, key: place.key, value: value))
        }
        return try HistoryPage(range, marks: range.seqs.compactMap { index[$0] }, records: records)
    }
}

extension Rig {
    /// A machine that can leave pages on disk. Ada, Grace and Linus are in the public channel.
    static func paging() -> Rig {
        var rig: Rig = Rig()
        rig.machine = ShardMachine(shard: rig.machine.shard, map: rig.machine.map, paging: HistoryPaging())
        for person in [ada, grace, linus] { rig.apply(CreateUser(account(person))) }
        rig.create(general, "general", .public)
        for person in [grace, linus] { rig.apply(JoinChannel(general, by: actor(person))) }
        return rig
    }

    /// Fills the channel's last page with events that are no messages. It bypasses the rules, which would take seconds.
    mutating func fillPage(of channel: ChannelID = general) {
        guard let index = self.machine.channels.index(forKey: channel) else { return }
        let head: UInt64 = self.machine.channels.values[index].record.seq
        let at: Timestamp = self.machine.channels.values[index].index.time(head) ?? self.now
        let end: UInt64 = PageBudget.end(ofPages: 1, from: head + 1)
        for seq in head + 1...end {
            let event: DurableEvent = DurableEvent(
                channel: channel, seq: seq, at: at, actor: user(99), body: .memberJoined(user(99), .member))
            self.machine.channels.values[index].index.append(MessageIndex.Mark(event))
            self.rows.append(MemoryProjection.Row(event: event, key: nil))
        }
        self.machine.channels.values[index].record.seq = end
    }
}
