import ChatModel
import ClusterModel

/// How a machine leaves old history on disk. It changes no result, so the replicas of a shard may differ in it.
package struct HistoryPaging: Equatable, Sendable {
    /// The length of the pages that a shard's file stores.
    package static let standardPageLength: UInt64 = 1024

    /// Events in a page, at most 65,535.
    package var pageLength: UInt64 = Self.standardPageLength
    /// Pages stay in memory while the idempotency keys of their events are remembered. Only tests turn this off.
    package var keepsLastDay: Bool = true

    package init() {}
}

/// A piece of a channel's history: its events, and the states, reactions, threads and follows of its messages.
package struct PageID: Hashable, Sendable, Comparable {
    package let channel: ChannelID
    /// Seq 1 is in page 0.
    package let number: UInt64

    /// - Precondition: the seq is not 0.
    package init(holding event: MessageID, length: UInt64) {
        self.channel = event.channel
        self.number = (event.seq - 1) / length
    }

    package static func < (left: PageID, right: PageID) -> Bool {
        (left.channel, left.number) < (right.channel, right.number)
    }
}

/// A page, and the events that it has. The first and the last page of a channel may be short.
package struct PageRange: Hashable, Sendable {
    package let id: PageID
    package let seqs: ClosedRange<UInt64>
    /// It stands for reactions that a salvaged file lacks, and not for a page that could be fetched.
    package fileprivate(set) var isLost: Bool = false

    /// Nil if the channel has no event in that page.
    package init?(_ id: PageID, length: UInt64, floor: UInt64, head: UInt64) {
        let (first, last): (UInt64, UInt64) = (max(id.number * length, floor) + 1, min((id.number + 1) * length, head))
        guard first <= last else { return nil }
        (self.id, self.seqs) = (id, first...last)
    }

    fileprivate init(_ id: PageID, seqs: ClosedRange<UInt64>) { (self.id, self.seqs) = (id, seqs) }
}

/// How one channel is cut into pages.
struct PageLayout: Equatable, Sendable {
    var channel: ChannelID = ChannelID(high: 0, low: 0)
    var length: UInt64 = HistoryPaging.standardPageLength

    func number(of seq: UInt64) -> UInt64 { (seq - 1) / self.length }

    /// - Parameter seqs: all events of one page.
    func page(_ seqs: ClosedRange<UInt64>) -> PageRange {
        let first = MessageID(channel: self.channel, seq: seqs.lowerBound)
        return PageRange(PageID(holding: first, length: self.length), seqs: seqs)
    }

    func fault(_ seqs: ClosedRange<UInt64>) { PageFaults.record(self.page(seqs)) }

    func fault(lost seqs: ClosedRange<UInt64>) {
        var range: PageRange = self.page(seqs)
        range.isLost = true
        PageFaults.record(range)
    }
}
