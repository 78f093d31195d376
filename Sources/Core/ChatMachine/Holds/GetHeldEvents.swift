import ChatModel
import ClusterModel

/// A page of a covered channel's events as they were written. The gateway checks that an administrator asks.
/// Since data version 5.
package struct GetHeldEvents: ChannelQuery {
    package static let kind = QueryKind.heldEvents
    package static var result: AnswerCase<HeldEvents> { .value() }

    package let hold: HoldID
    package let channel: ChannelID
    package let after: UInt64
    package let limit: UInt32

    package init(_ hold: HoldID, _ channel: ChannelID, after: UInt64, limit: UInt32) {
        self.hold = hold
        self.channel = channel
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hold)
        writer.write(self.channel)
        writer.writeVariable(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hold = try reader.read()
        self.channel = try reader.read()
        self.after = try reader.readVariable()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard machine.covers(self.hold, self.channel), let head = machine.head(of: self.channel) else {
            throw .notFound
        }
        guard self.after < head else { return .answer(HeldEvents()) }
        return .needsHistory(
            .heldEvents(self.channel, after: self.after, limit: ShardMachine.page(self.limit), head: head))
    }
}
