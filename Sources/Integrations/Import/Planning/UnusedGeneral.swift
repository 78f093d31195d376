import ChatModel
import ClientProtocol
import ClusterModel
import JSON

/// The #general that a new workspace starts with. While it has no message, it gives its name to the export's #general.
///
/// If it is a default channel, it is archived until the imported one takes that place, so that no imported person joins it.
struct UnusedGeneral: Sendable {
    private struct Channel: Decodable {
        let id: String
        let name: String
        let type: String
        let last_message_at: String?
        let archived_at: String?
    }

    static let name: String = "general"
    private static let newName: String = "general-old"

    /// The key of the export's channel.
    let key: String
    private let server: any ImportServer
    private let channel: Channel
    private let defaults: [String]

    /// Writes nothing. It also finds the channel that an interrupted run has renamed.
    init?(_ export: ExportContents, keys: ImportKeys, server: any ImportServer) async throws {
        struct Page: Decodable { let items: [Channel] }
        struct Settings: Decodable { let default_channels: [String]? }
        guard let own = export.channels.compactMap(\.listed).first(where: { $0.name == Self.name }),
            own.type == .public,
            !own.isArchived
        else { return nil }
        let page: Page
        do {
            page = try await server.get("/v1/admin/channels?status=any&limit=1000&query=\(Self.name)")
        } catch let refusal as ImportRefusal where [404, 409].contains(refusal.status) {
            return nil  // A cluster before data version 5 has no such list.
        }
        let defaults = try await (server.get("/v1/admin/settings") as Settings).default_channels ?? []
        let unused = page.items.filter { $0.type == "public" && $0.last_message_at == nil }
        func status(key: String, name: String) async throws -> String {
            let request = JSONObject(fields: [
                "dry_run": true, "key": key, "name": name, "type": "public", "created_at": 1,
            ])
            return try await (server.post("channels", request.bytes) as ChannelState).status
        }
        if let renamed = unused.first(where: { $0.name == Self.newName && defaults.contains($0.id) }) {
            self.channel = renamed
        } else if let first = unused.first(where: { $0.name == Self.name && $0.archived_at == nil }),
            try await status(key: keys.channel(own.key), name: Self.name) == "name_taken",
            try await status(key: "probe", name: Self.newName) == "created"
        {
            self.channel = first
        } else {
            return nil
        }
        (self.key, self.server, self.defaults) = (own.key, server, defaults)
    }

    var holdsName: Bool { self.channel.name == Self.name }
    private var isDefault: Bool { self.defaults.contains(self.channel.id) }
    private var path: String { "/v1/channels/\(self.channel.id)" }

    /// Call it before the people are imported.
    func makeWay(isDryRun: Bool) async throws -> ImportReport {
        var report = ImportReport()
        report.change("unused_channel_renamed", naming: "#\(Self.name) is #\(Self.newName)")
        guard !isDryRun else { return report }
        if self.holdsName {
            try await self.server.change("PATCH", self.path, JSONObject(fields: ["name": Self.newName]))
            // The directory frees the name a moment after the rename.
            let probe = JSONObject(fields: [
                "dry_run": true, "key": "probe", "name": Self.name, "type": "public", "created_at": 1,
            ])
            for _ in 0..<100 {
                guard try await (self.server.post("channels", probe.bytes) as ChannelState).status == "name_taken"
                else { break }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
        if self.isDefault { try await self.server.change("POST", self.path + "/archive", JSONObject()) }
        return report
    }

    /// Call it after the imported channel is complete.
    func passOnDefault(to imported: ChannelID) async throws {
        guard self.isDefault else { return }
        try await self.server.change("POST", self.path + "/unarchive", JSONObject())
        let others = self.defaults.filter { $0 != self.channel.id && $0 != imported.description }
        try await self.server.change(
            "PUT", "/v1/admin/settings", JSONObject(fields: ["default_channels": [imported.description] + others]))
    }
}
