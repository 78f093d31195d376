import ChatModel
import ClientProtocol
import ClusterModel
import Foundation
import JSON

/// What the running cluster's audit log says has happened since a restore point.
package struct AuditTrail: Sendable {
    /// A change that has removed a channel's history.
    package struct Loss: Sendable {
        package let channel: ChannelID
        package let at: Timestamp
        /// The channel's own period before it was shortened, as the log has it; nil for a deletion.
        package let formerRetention: String?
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

    /// The last deletion or shorter retention of the channel with this id, or of a deleted one with this name.
    package func lastLoss(of channel: ChannelID?, named folded: String) async throws -> Loss? {
        let deletions = try await self.entries("channel.delete").filter {
            $0.target == channel?.description || $0.details["name"].map(FoldedName.channel) == folded
        }
        let shortenings = try await self.entries("channel.retention").filter { entry in
            func days(_ name: String) -> Int { entry.details[name].flatMap { Int($0) } ?? .max }
            return entry.target == channel?.description && days("to") < days("from")
        }
        guard let last = (deletions + shortenings).max(by: { $0.number < $1.number }) else { return nil }
        return ChannelID(last.target).map { Loss(channel: $0, at: last.time, formerRetention: last.details["from"]) }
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
