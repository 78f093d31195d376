import ChatMachine
import ChatModel
import ClusterModel

extension MemoryProjection {
    private static let pageKinds: Set<UInt16> = Set(HistoryPage.recordKinds.map(\.rawValue))

    package func page(_ range: PageRange) throws(RestoreError) -> HistoryPage {
        let channel: ChannelID = range.id.channel
        let rows: [Row] = self.events[channel, default: []].filter { range.seqs.contains($0.event.seq) }
        var records: [HistoryPage.Record] = []
        for (place, value) in self.records {
            guard let kind = RecordKind(rawValue: place.kind), let message = Self.message(of: place),
                message.channel == channel, range.seqs.contains(message.seq)
            else { continue }
            records.append(HistoryPage.Record(kind, key: place.key, value: value))
        }
        return try HistoryPage(range, marks: rows.map { MessageIndex.Mark($0.event) }, records: records)
    }

    /// Whether a machine with paging gets this record with its page.
    func isInPage(_ place: Place) -> Bool {
        guard let message = Self.message(of: place), let first = self.events[message.channel]?.first else {
            return false
        }
        return message.seq >= first.event.seq
    }

    /// Restores a channel as a file does: from summaries in their binary form, and with its recent pages.
    func restorePages(of channel: ChannelID, through head: UInt64, into machine: inout ShardMachine)
        throws(RestoreError)
    {
        var threads = OpenThreads()
        while let range = machine.nextPage(of: channel, through: head) {
            let page: HistoryPage = try self.page(range)
            let summary: PageSummary
            do throws(WireError) {
                summary = try PageSummary(encoded: page.summary.encoded)
            } catch {
                throw .unreadable(.channel, error)
            }
            try machine.restore(summary, of: channel, &threads)
            if summary.newest > machine.pagingHorizon { try machine.install(page) }
        }
    }

    private static func message(of place: Place) -> MessageID? {
        Self.pageKinds.contains(place.kind) ? ItemKey.message(place.key) : nil
    }
}
