import ChatModel
import ClusterModel

/// Consecutive events of one channel.
package struct EventRange: Hashable, Sendable, CustomStringConvertible {
    package let channel: ChannelID
    package let seqs: ClosedRange<UInt64>

    package init(_ channel: ChannelID, _ seqs: ClosedRange<UInt64>) { (self.channel, self.seqs) = (channel, seqs) }

    /// It begins with seq 0, which stands for the channel itself.
    package init(allOf channel: ChannelID) { self.init(channel, 0...UInt64.max) }

    package var description: String {
        "events \(self.seqs.lowerBound) to \(self.seqs.upperBound) of channel \(self.channel)"
    }

    package func contains(_ event: MessageID) -> Bool { event.channel == self.channel && self.seqs.contains(event.seq) }

    package func overlaps(_ page: PageRange) -> Bool {
        page.id.channel == self.channel && page.seqs.overlaps(self.seqs)
    }
}

extension EventRange: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.writeVariable(self.seqs.lowerBound)
        writer.writeVariable(self.seqs.upperBound)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        let channel: ChannelID = try reader.read()
        let (first, last): (UInt64, UInt64) = (try reader.readVariable(), try reader.readVariable())
        guard first <= last else { throw .invalid("EventRange") }
        self.init(channel, first...last)
    }
}
