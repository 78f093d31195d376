import ChatModel
import ClusterModel

/// A subscription's place in one channel. It exists while the bot is a member, and after that until the events from its
/// membership have been tried.
struct Subscriber: Sendable, Equatable {
    let hook: HookID
    /// The events that happened while the bot was away, oldest first. The last range ends at `.max` until it returns.
    var absences: [ClosedRange<UInt64>] = []
    /// The channel's latest updates, oldest first.
    private var updates: [Update] = []

    private struct Update: Sendable, Equatable {
        let seq: UInt64
        let change: ChannelUpdate
    }

    private static let absencesMax = 16
    private static let updatesMax = 32

    init(_ hook: HookID) { self.hook = hook }

    /// The last event that the bot gets; nil while it is a member.
    var leftAt: UInt64? { self.absences.last.flatMap { $0.upperBound == .max ? $0.lowerBound - 1 : nil } }

    func wasPresent(at seq: UInt64) -> Bool { !self.absences.contains { $0.contains(seq) } }

    func update(at seq: UInt64) -> ChannelUpdate? { self.updates.last { $0.seq == seq }?.change }

    mutating func leave(at seq: UInt64) {
        guard self.leftAt == nil else { return }
        self.absences.append(seq + 1...UInt64.max)
        guard self.absences.count > Self.absencesMax else { return }
        // Merging drops the events between the two, which is safer than delivering those inside them.
        let oldest = self.absences.removeFirst()
        self.absences[0] = oldest.lowerBound...self.absences[0].upperBound
    }

    mutating func join(at seq: UInt64) {
        guard let left = self.leftAt else { return }
        self.absences.removeLast()
        if left + 1 < seq { self.absences.append(left + 1...seq - 1) }
    }

    mutating func note(_ change: ChannelUpdate, at seq: UInt64) {
        self.updates = self.updates.suffix(Self.updatesMax - 1) + [Update(seq: seq, change: change)]
    }
}

extension Subscriber: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.writeCount(self.absences.count)
        for absence in self.absences {
            writer.writeVariable(absence.lowerBound)
            writer.writeVariable(absence.upperBound)
        }
        writer.writeCount(self.updates.count)
        for update in self.updates {
            writer.writeVariable(update.seq)
            writer.write(update.change)
        }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.hook = try reader.read()
        for _ in 0..<(try reader.readCount(bytesEach: 2)) {
            let (first, last) = (try reader.readVariable(), try reader.readVariable())
            guard 0 < first, first <= last else { throw .invalid("absence") }
            self.absences.append(first...last)
        }
        for _ in 0..<(try reader.readCount(bytesEach: 2)) {
            self.updates.append(Update(seq: try reader.readVariable(), change: try reader.read()))
        }
    }
}
