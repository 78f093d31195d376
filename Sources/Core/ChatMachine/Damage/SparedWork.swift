import ChatModel
import ClusterModel

/// What a `TimersDue` leaves undone, because its leader cannot read the history that it needs. Since data version 6.
///
/// It is part of the command, so replicas that can read that history leave the same work undone.
package struct SparedWork: Equatable, Sendable {
    /// Beyond this, an erasure skips whole channels instead of their events.
    private static let skippedMax: Int = 256
    private static let postponedMax: Int = 1_024
    /// Beyond this, the former follows of a whole channel wait. Any number of people may have some in one page.
    private static let formerMembersMax: Int = 8

    /// These stay due.
    var postponed: [TimerSelection] = []
    /// An erasure passes over these events, and is incomplete until it has examined their channels again.
    var skipped: [EventRange] = []

    package init() {}

    package var isEmpty: Bool { self.postponed.isEmpty && self.skipped.isEmpty }

    /// Spares the work that has met an unreadable page.
    ///
    /// - Returns: false if it cannot be spared.
    package mutating func add(_ work: TimedWork, needing page: PageRange, in machine: ShardMachine) -> Bool {
        let before: SparedWork = self
        switch work {
        case .timer(let timer): self.postpone(self.widened(timer))
        case .erasure(let event):
            // Without its last page, a channel takes no event, so nothing in it can be deleted.
            let isClosed: Bool = !page.isLost && page.seqs.upperBound == machine.head(of: event.channel)
            if isClosed || event.seq == 0 {
                self.skip(EventRange(allOf: event.channel))
            } else {
                self.skip(EventRange(event.channel, page.seqs.contains(event.seq) ? page.seqs : event.seq...event.seq))
            }
        }
        return self != before
    }

    package mutating func skip(_ events: EventRange) {
        let range: EventRange = self.skipped.count < Self.skippedMax ? events : EventRange(allOf: events.channel)
        if !self.skipped.contains(range) { self.skipped.append(range) }
    }

    /// Spares all work that deletes some of the channel's history.
    package mutating func addDeletions(in channel: ChannelID) {
        for timer in Self.deletions(in: channel) { self.postpone(timer) }
        self.skip(EventRange(allOf: channel))
    }

    package func hasDeletions(in channel: ChannelID) -> Bool {
        Self.deletions(in: channel).allSatisfy { self.postponed.contains($0) }
            && self.skipped.contains(EventRange(allOf: channel))
    }

    /// - Parameter kind: nil for the steps that have no timer.
    func postpones(_ kind: TimerKind?, _ key: [UInt8]) -> Bool {
        self.postponed.contains { $0.kind == kind && key.starts(with: $0.prefix) }
    }

    /// Nil unless the event is skipped.
    func lastSkipped(with event: MessageID) -> UInt64? { self.skipped.first { $0.contains(event) }?.seqs.upperBound }

    private func widened(_ timer: TimerSelection) -> TimerSelection {
        guard timer.kind == nil, let channel: ChannelID = RecordKey.id(timer.prefix) else { return timer }
        let prefix: [UInt8] = RecordKey.of(channel)
        let waiting: Int = self.postponed.count(where: { $0.kind == nil && $0.prefix.starts(with: prefix) })
        return waiting < Self.formerMembersMax ? timer : TimerSelection(kind: nil, prefix: prefix)
    }

    private mutating func postpone(_ timer: TimerSelection) {
        if self.postponed.count < Self.postponedMax, !self.postponed.contains(timer) { self.postponed.append(timer) }
    }

    private static func deletions(in channel: ChannelID) -> [TimerSelection] {
        let kinds: [TimerKind?] = [.retention, .redaction, nil]
        return kinds.map { TimerSelection(kind: $0, prefix: RecordKey.of(channel)) }
    }
}

/// The timers of one kind whose keys begin alike.
package struct TimerSelection: Hashable, Sendable {
    /// Nil for the steps that have no timer. A deleted channel's key is its id, and that of former follows adds their user's.
    let kind: TimerKind?
    let prefix: [UInt8]
}

extension TimerSelection: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(tag: self.kind?.rawValue ?? 0)
        writer.write(self.prefix)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        let number: UInt16 = try reader.readTag()
        let kind: TimerKind? = TimerKind(rawValue: number)
        guard kind != nil || number == 0 else { throw .unknownKind(UInt64(number), of: "timer") }
        self.init(kind: kind, prefix: try reader.readBytes())
    }
}

/// One part of a `TimersDue` that can be left out.
package enum TimedWork: Equatable, Sendable {
    case timer(TimerSelection)
    /// An erasure examines this event. At seq 0 it removes the person from the channel.
    case erasure(MessageID)
}

extension ApplyEffects {
    /// Call it after each part of the work. The first page fault belongs to the first part that ends after it.
    mutating func finished(_ work: TimedWork) {
        if self.faultedWork == nil, PageFaults.hasFault { self.faultedWork = work }
    }

    /// - Parameter kind: nil for a step that has no timer.
    mutating func finished(_ kind: TimerKind?, _ key: [UInt8]) {
        self.finished(.timer(TimerSelection(kind: kind, prefix: key)))
    }
}
