import ChatModel
import ClusterModel
import JSON

/// The routes that need data version 5. A cluster without them still gets the import, and the report says what it lacks.
struct LaterRoutes: Sendable {
    /// An id of Slack, and what it stands for in Roost.
    struct SlackID: Sendable {
        let text: String
        var id: String?
        var handle: String?
        /// This run has created it.
        var isNew = false
        var replaces = false
    }

    private let server: any ImportServer
    private let isAvailable: Bool

    /// Writes nothing.
    init(_ server: any ImportServer) async throws {
        self.server = server
        do {
            try await server.send("slack-ids", Array(#"{"ids":[]}"#.utf8))
            self.isAvailable = true
        } catch let refusal as ImportRefusal where refusal.status == 404 || refusal.code == "unsupported_version" {
            self.isAvailable = false
        }
    }

    /// - Returns: the ids that were not kept.
    func keep(_ ids: [SlackID], isDryRun: Bool) async throws -> ImportReport {
        struct Response: Decodable { let taken: [String] }
        var report = ImportReport()
        if !self.isAvailable { report.change("slack_id_not_kept", count: ids.count) }
        guard self.isAvailable, !isDryRun else { return report }
        for batch in ids.batches(of: 500) {
            let request = JSONWriter.object { writer in
                writer.objects("ids", batch) { writer, item in
                    writer.field("slack_id", item.text)
                    if let id = item.id { writer.field("id", id) }
                    if let handle = item.handle { writer.field("handle", handle) }
                    if item.isNew { writer.field("new", true) }
                    if item.replaces { writer.field("replace", true) }
                }
            }
            let response: Response = try await self.server.post("slack-ids", request)
            // A group that was renamed in Roost has kept its id.
            for id in response.taken where SlackAlias.Kind(of: id) != .group {
                report.change("slack_id_taken", naming: id)
            }
        }
        return report
    }

    /// - Returns: a status for each amendment, or nil if the cluster cannot amend.
    func send(_ amendments: [Amendment], to channel: ChannelID) async throws -> [String]? {
        struct Response: Decodable {
            struct Item: Decodable { let status: String }
            let items: [Item]
        }
        guard self.isAvailable else { return nil }
        var statuses: [String] = []
        for batch in amendments.batches(of: 100) {
            let request = JSONWriter.object { $0.objects("amendments", batch) { $1.write(to: &$0) } }
            let response: Response = try await self.server.post("channels/\(channel)/amendments", request)
            statuses += response.items.map(\.status)
        }
        return statuses
    }
}
