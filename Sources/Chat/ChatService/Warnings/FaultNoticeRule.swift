import ChatMachine
import ChatModel
import ClusterModel

/// Decides when administrators are notified of warnings. Pure.
package struct FaultNoticeRule: Sendable {
    /// A fault that returns sooner has not ended. A restart hides some faults for a few minutes.
    private static let absenceMinutes: Int64 = 10
    private static let repeatMinutes: Int64 = 7 * 24 * 60
    /// A notice also stands for the faults that have lasted this long, which often have the same cause.
    private static let companionMinutes: Int64 = 30
    /// After the whole cluster was down, the ledger is old and the other nodes are still starting.
    private static let startMinutes: Int64 = 5

    /// Tests shorten it.
    package let minuteMilliseconds: Int64

    package init(minuteMilliseconds: Int64 = 60_000) { self.minuteMilliseconds = minuteMilliseconds }

    /// - Returns: nil if the ledger stays as it is.
    package func change(
        to ledger: FaultLedger, for warnings: [ClusterWarning], at now: Timestamp, uptime: Duration
    ) -> PutFaultLedger? {
        func hasPassed(_ minutes: Int64, since time: Timestamp?) -> Bool {
            // A time far in the future came from a wrong clock, and must not put off a notice.
            time.map { abs(now.milliseconds - $0.milliseconds) >= minutes * self.minuteMilliseconds } ?? false
        }
        var kinds: [String: WarningKind] = [:]
        for warning in warnings where warning.kind.noticeMinutes != nil {
            kinds[warning.kind.rawValue + (warning.node.map { " \($0)" } ?? "")] = warning.kind
        }
        let added = Set(kinds.keys).subtracting(ledger.entries.map(\.key)).sorted().map(FaultLedger.Entry.init(key:))
        var entries = (ledger.entries + added).prefix(FaultLedger.entriesMax).compactMap { old -> FaultLedger.Entry? in
            var entry = old
            if hasPassed(Self.repeatMinutes, since: entry.notifiedAt) { entry.notifiedAt = nil }
            if hasPassed(Self.absenceMinutes, since: entry.absentSince) { entry.since = nil }
            if kinds[entry.key] != nil { entry.since = entry.since ?? now }
            entry.absentSince = kinds[entry.key] == nil ? entry.absentSince ?? now : nil
            return entry.since == nil && entry.notifiedAt == nil ? nil : entry
        }
        let isStarting = uptime < .milliseconds(Self.startMinutes * self.minuteMilliseconds)
        func hasLasted(_ entry: FaultLedger.Entry, atMost limit: Int64 = .max) -> Bool {
            // A node that keeps crashing is always starting, and a disk may be filling up.
            guard let kind = kinds[entry.key], let minutes = kind.noticeMinutes,
                !isStarting || kind == .crashed || kind.code == "disk"
            else { return false }
            return hasPassed(min(minutes, limit), since: entry.since)
        }
        let notifies = entries.contains { $0.notifiedAt == nil && hasLasted($0) }
        for index in entries.indices where notifies && hasLasted(entries[index], atMost: Self.companionMinutes) {
            entries[index].notifiedAt = now
        }
        guard entries != ledger.entries else { return nil }
        return PutFaultLedger(FaultLedger(version: ledger.version + 1, entries: entries), notifies: notifies)
    }
}
