import ChatModel
import ClusterModel

/// Counts the pages of old history that some work needs, so that it can stop after a few. Since data version 6.
///
/// Replicas must stop at the same place, whatever they have in memory. So it counts pages of the standard length that may be
/// on disk, and never asks whether they are.
struct PageBudget: Equatable, Sendable {
    /// As many as one fetch brings.
    static let pagesMax: Int = 16
    static let pageLength: UInt64 = HistoryPaging.standardPageLength
    /// For queries and older entries. It counts nothing.
    static let unlimited: PageBudget = PageBudget(limit: Self.pagesMax, horizon: nil)

    private let limit: Int
    /// Later events are always in memory.
    private let horizon: Timestamp?
    private var pages: Set<PageID> = []

    fileprivate init(limit: Int, horizon: Timestamp?) { (self.limit, self.horizon) = (limit, horizon) }

    var isLimited: Bool { self.horizon != nil }
    var pagesLeft: Int { max(self.limit - self.pages.count, 0) }
    var isSpent: Bool { self.pages.count >= self.limit }
    /// The last charge was for a page that the budget has no room for.
    var isExceeded: Bool { self.pages.count > self.limit }

    /// The last seq of the `count` pages that begin with the one of `seq`.
    static func end(ofPages count: Int, from seq: UInt64) -> UInt64 {
        ((seq - 1) / Self.pageLength + UInt64(count)) * Self.pageLength
    }

    /// Counts the event's page, unless the event is recent or gone. It needs that page, as the caller does.
    mutating func charge(_ seq: UInt64, in index: MessageIndex) {
        guard let horizon = self.horizon, seq > index.floor, seq <= index.head else { return }
        if let time = index.time(seq), time > horizon { return }
        self.charge(seq...seq, of: index.layout.channel)
    }

    /// Counts the pages of these events, whatever their age.
    mutating func charge(_ seqs: ClosedRange<UInt64>, of channel: ChannelID) {
        guard self.isLimited else { return }
        var seq: UInt64 = seqs.lowerBound
        while seq <= seqs.upperBound {
            self.pages.insert(PageID(holding: MessageID(channel: channel, seq: seq), length: Self.pageLength))
            seq = Self.end(ofPages: 1, from: seq) + 1
        }
    }

    mutating func charge(_ other: PageBudget) {
        if self.isLimited { self.pages.formUnion(other.pages) }
    }
}

extension ShardMachine {
    func newPageBudget(limit: Int = PageBudget.pagesMax) -> PageBudget {
        self.rules >= .sixth ? PageBudget(limit: limit, horizon: self.keysForgottenThrough) : .unlimited
    }

    /// Counts an event's page against `stepBudget`.
    mutating func chargePage(of event: MessageID) {
        guard self.stepBudget.isLimited, let index = self.channels[event.channel]?.index else { return }
        self.stepBudget.charge(event.seq, in: index)
    }
}
