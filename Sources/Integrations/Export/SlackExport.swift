import Archives
import Foundation
import JSON
import SlackFormat

/// Writes a cluster's history as a ZIP file in the format of Slack's exports.
package final class SlackExport {
    package struct Summary: Encodable {
        package var users = 0
        package var channels = 0
        package var messages = 0
        package var files = 0
        /// Files whose bytes are missing, each with the cause.
        package var errors: [String] = []
    }

    private let zip: ZipWriter
    private let spool: PageSpool
    private var summary = Summary()
    /// The entries of `channels.json` and its siblings, as JSON.
    private var lists: [String: [[UInt8]]] = ["channels": []]
    private var folders: Set = ["users.json", "channels.json", "groups.json", "dms.json", "mpims.json"]
    private var people: Set<String> = []

    /// Fails at once if `path` cannot be written.
    package init(to path: String) throws {
        self.zip = try ZipWriter(path: path)
        self.spool = try PageSpool(beside: path)
    }

    /// - Parameter onlyUser: the id of the person to whom the source limits the messages.
    package func write(
        from source: any ExportSource, cluster: String, onlyUser: String?,
        progress: (Summary, _ done: Int, _ total: Int) -> Void
    ) async throws -> Summary {
        let person = onlyUser.map(SlackID.form)
        let channels = try await source.items(of: "channels").sorted { $0.text("id") < $1.text("id") }
        for (done, channel) in channels.enumerated() {
            try await self.write(channel, from: source, for: person) { progress(self.summary, done, channels.count) }
        }
        for (name, entries) in self.lists.sorted(by: { $0.key < $1.key }) {
            var list = ListFile("\(name).json")
            for entry in entries { try list.add(entry, to: self.zip) }
            try list.end(in: self.zip)
        }
        // Last, so that it has everybody who wrote during the export.
        try await self.writeUsers(
            from: source, team: "T" + cluster.filter { $0.isLetter || $0.isNumber }.uppercased(), for: person)
        try self.zip.finish()
        return self.summary
    }

    // MARK: Channels

    /// nil for the defaults.
    private static func rights(of channel: JSONObject) -> JSONValue? {
        let restricted = ["post_right", "reply_right", "add_right"].filter { channel.text($0) == "owners" }
        let posters = (channel["poster_ids"]?.asArray ?? []).compactMap(\.asString).map { SlackID.form(of: $0) }
        guard !restricted.isEmpty || !posters.isEmpty else { return nil }
        return .fields(["owners_only": .strings(restricted), "posters": .strings(posters)])
    }

    private func write(_ channel: JSONObject, from source: any ExportSource, for person: String?, progress: () -> Void)
        async throws
    {
        let path = "channels/\(channel.text("id"))"
        let list = ["public": "channels", "private": "groups", "direct": "dms"][channel.text("type")] ?? "mpims"
        let isDirect = list == "dms" || list == "mpims"
        let slackID = SlackID.form(of: channel.text("id"))
        let id = list == "dms" ? "D" + slackID.dropFirst() : slackID
        var members = try await source.items(of: "\(path)/members").map { SlackID.form(of: $0.text("user_id")) }
        // The server withholds all but the id and the type of a channel that the person cannot see.
        let isHidden = person != nil && channel["seq"]?.asInteger == 0
        let name = isDirect ? "mpdm-\(id.lowercased())" : isHidden ? "channel-\(id.lowercased())" : channel.text("name")
        let folder = list == "dms" ? id : self.folder(name)
        let before = self.summary.messages
        let pins = try await self.writeMessages(
            from: source, at: "\(path)/messages", in: id, folder: folder, progress: progress)
        if let person {
            guard !isHidden && members.contains(person) || self.summary.messages > before else { return }
            if !isDirect { members.removeAll { $0 != person } }
        }
        var entry = JSONObject(fields: [
            "id": .string(id), "created": .integer((channel.time("created_at") ?? 0) / 1_000),
            "members": .strings(members), "pins": .list(pins),
        ])
        if list != "dms", isHidden {
            entry.append(["name": .string(folder)])
        } else if list != "dms" {
            let creator = SlackID.form(of: channel.text("created_by"))
            entry.append([
                "name": .string(folder), "creator": .string(creator),
                "roost_name": isDirect ? nil : channel["name"],
                "roost_rights": person == nil ? Self.rights(of: channel) : nil,
                "is_archived": .bool(channel.time("archived_at") != nil), "is_general": .bool(false),
                "topic": .fields(["value": .string(MrkdwnWriting.escaped(channel.text("topic")))]),
                "purpose": .fields(["value": .string("")]),
            ])
            self.people.insert(creator)
        }
        self.people.formUnion(members)
        self.lists[list, default: []].append(Self.bytes(entry))
        self.summary.channels += 1
    }

    /// Unique also where a file system ignores case.
    private func folder(_ name: String) -> String {
        let base = PortableName.of(name)
        var (folder, number) = (base, 1)
        while !self.folders.insert(folder.lowercased()).inserted {
            number += 1
            folder = "\(base)-\(number)"
        }
        return folder
    }

    /// Writes one file for each day, and the uploads. Returns the channel's pins.
    private func writeMessages(
        from source: any ExportSource, at path: String, in channel: String, folder: String, progress: () -> Void
    ) async throws -> [JSONValue] {
        var threads = SlackThreads()
        try await source.forEachPage(of: path) { page in
            for item in page.items { threads.add(item["message"]?.asObject ?? JSONObject()) }
            try self.spool.add(page)
            progress()
        }
        var clock = SlackClock()
        var day: ListFile?
        var (pins, uploads): ([JSONValue], [SlackRecord.Upload]) = ([], [])
        try await self.spool.drain { page in
            for item in page.items {
                let message = item["message"]?.asObject ?? JSONObject()
                let time = clock.next(for: message)
                let record = SlackRecord(message, mrkdwn: item.text("mrkdwn"), at: time, in: channel, threads: threads)
                guard let record else { continue }
                let name = "\(folder)/\(SlackClock.day(time)).json"
                if day?.name != name {
                    try day?.end(in: self.zip)
                    day = ListFile(name)
                }
                try day?.add(Self.bytes(record.json), to: self.zip)
                if let at = message.time("pinned_at") {
                    pins.append(
                        .fields(["id": SlackClock.text(time), "type": .string("C"), "created": .integer(at / 1_000)]))
                }
                uploads += record.uploads
                self.people.formUnion(record.people)
                self.summary.messages += 1
            }
            progress()
        }
        try day?.end(in: self.zip)
        for upload in uploads {
            try await self.write(upload, from: source)
            progress()
        }
        return pins
    }

    /// Uploads are stored as they are. Most are compressed already, and an import refuses a ZIP that expands too much.
    private func write(_ upload: SlackRecord.Upload, from source: any ExportSource) async throws {
        do {
            var offset = 0
            while offset < upload.size {
                let part = try await source.file(upload.id, from: offset)
                guard !part.isEmpty else { throw UnavailableFile(reason: "it ends after \(offset) bytes") }
                try self.zip.write(part)
                offset += part.count
            }
            try self.zip.endFile(named: upload.path, compressed: false)
            self.summary.files += 1
        } catch let failure as UnavailableFile {
            self.zip.discardFile()
            self.summary.errors.append("the file \(upload.id) is missing: \(failure.reason)")
        }
    }

    // MARK: People

    /// An export for one person has only the names of the others whom it refers to.
    private func writeUsers(from source: any ExportSource, team: String, for person: String?) async throws {
        var list = ListFile("users.json")
        try await source.forEachPage(of: "users") { page in
            for user in page.items {
                let id = SlackID.form(of: user.text("id"))
                let isComplete = person == nil || person == id
                guard isComplete || self.people.contains(id) else { continue }
                func detail(_ name: String) -> JSONValue? {
                    isComplete ? user[name]?.asString.map(JSONValue.string) : nil
                }
                let entry = JSONObject(fields: [
                    "id": .string(id), "team_id": .string(team), "name": user["username"],
                    "real_name": user["display_name"], "deleted": .bool(user.time("deactivated_at") != nil),
                    "is_admin": .bool(user.text("role") == "admin"),
                    "is_restricted": .bool(user.text("role") == "guest"),
                    "is_bot": .bool(user["is_bot"]?.asBool ?? false), "tz": detail("time_zone"),
                    "is_email_confirmed": detail("email").map { _ in .bool(user["email_verified"]?.asBool ?? false) },
                    "profile": .fields([
                        "display_name": user["display_name"], "real_name": user["display_name"],
                        "email": detail("email"), "title": detail("title"),
                    ]),
                ])
                try list.add(Self.bytes(entry), to: self.zip)
                self.summary.users += 1
            }
        }
        try list.end(in: self.zip)
    }

    private static func bytes(_ object: JSONObject) -> [UInt8] {
        var writer = JSONWriter()
        writer.value(JSONValue.object(object))
        return writer.bytes
    }
}

/// A JSON array in the ZIP, with one entry on each line.
private struct ListFile {
    let name: String
    private var isEmpty = true

    init(_ name: String) { self.name = name }

    mutating func add(_ entry: [UInt8], to zip: ZipWriter) throws {
        try zip.write(Array((self.isEmpty ? "[\n" : ",\n").utf8) + entry)
        self.isEmpty = false
    }

    func end(in zip: ZipWriter) throws {
        try zip.write(Array((self.isEmpty ? "[]\n" : "\n]\n").utf8))
        try zip.endFile(named: self.name)
    }
}
