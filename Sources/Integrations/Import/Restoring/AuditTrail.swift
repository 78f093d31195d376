import ChatModel
import ClientProtocol
import ClusterModel
import Foundation
import JSON

/// What the running cluster's audit log says has happened since a restore point.
package struct AuditTrail: Sendable {
    /// A change that may have removed a channel's history.
    package struct Loss: Sendable {
        package let channel: ChannelID
        package let at: Timestamp
        package let cause: String
        /// The channel's own period after the change, as the log has it; nil if that did not change.
        package let retention: String?
    }

    private struct Entry: Decodable {
        let id: String
        let at: String
        let target: String
        let details: [String: String]

        var time: Timestamp { CalendarTime(self.at)?.timestamp ?? .zero }
        var number: UInt64 { UInt64(self.id) ?? 0 }
    }

    private let server: any ImportServer

    package init(_ server: any ImportServer) { self.server = server }

    /// The deletions and shorter retentions of the channel with this id, and of deleted ones with this name. Newest first.
    package func losses(of channel: ChannelID?, named folded: String) async throws -> [Loss] {
        let deletions = try await self.entries("channel.delete").filter {
            $0.target == channel?.description || $0.details["name"].map(FoldedName.channel) == folded
        }
        var losses = deletions.compactMap { entry in
            ChannelID(entry.target).map {
                Loss(channel: $0, at: entry.time, cause: "the channel was deleted", retention: nil)
            }
        }
        if let channel, !losses.contains(where: { $0.channel == channel }) {
            losses += try await self.shortenings(of: channel)
        }
        losses.sort { $0.at > $1.at }
        if let copy = losses.first?.channel, copy != channel, losses.count > 1,
            let restore = try await self.entries("channel.restore").first(where: {
                $0.details["channel_id"] == copy.description
            })
        {
            throw ImportFailure(
                "the channel that was deleted last is itself a restored copy; instead of the name, give \(restore.target) for the original, or \(copy) for the copy"
            )
        }
        return losses
    }

    /// Replays the channel's and the workspace's settings, because the period follows from both.
    private func shortenings(of channel: ChannelID) async throws -> [Loss] {
        let own = try await self.entries("channel.retention").filter { $0.target == channel.description }
        var days: [String: UInt32] = [:]
        func period() -> UInt32 {
            var policy = ChannelPolicy()
            (policy.retentionDaysMin, policy.retentionDaysMax) = (
                days["retention_days_min.to"], days["retention_days_max.to"]
            )
            return policy.bounded(retentionDays: days["to"] ?? days["retention_days.to"]) ?? .max
        }
        return try await (own + self.entries("workspace.update")).sorted { $0.number < $1.number }.compactMap { entry in
            let before = period()
            for (name, value) in entry.details { days[name] = UInt32(value) }
            guard period() < before else { return nil }
            return Loss(
                channel: channel, at: entry.time, cause: "its retention fell to \(period()) d",
                retention: entry.details["to"])
        }
    }

    /// For each person whose messages were erased or redacted, the time up to which none may return.
    ///
    /// The shards forget a redaction when the person is reactivated. Only the audit log keeps it.
    func redactions() async throws -> [UserID: Timestamp] {
        let removals = try await (self.entries("user.deactivate") + self.entries("user.erase"))
            .filter { $0.details["policy"] == "redact" || $0.details["messages"] == "delete" }
        let returns = Dictionary(grouping: try await self.entries("user.reactivate"), by: \.target)
        var ends: [UserID: Timestamp] = [:]
        for removal in removals.sorted(by: { $0.number < $1.number }) {
            guard let user = UserID(removal.target) else { continue }
            ends[user] =
                returns[removal.target]?.last { $0.number > removal.number }?.time ?? Timestamp(milliseconds: .max)
        }
        return ends
    }

    /// Newest first.
    private func entries(_ action: String) async throws -> [Entry] {
        struct Page: Decodable {
            let items: [Entry]
            let next_cursor: String?
        }
        var entries: [Entry] = []
        var cursor: String? = ""
        while let rest = cursor {
            let page: Page = try await self.server.get("/v1/admin/audit?limit=200&action=\(action)\(rest)")
            entries += page.items
            cursor = page.next_cursor?.addingPercentEncoding(withAllowedCharacters: .alphanumerics).map {
                "&cursor=" + $0
            }
        }
        return entries
    }
}
