import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Foundation
import HTTPTypes
import Hummingbird
import Identity
import JSON
import RouteKit
import UseCases

/// The files of a channel, and finding files by their names.
struct FileListRoutes: Sendable {
    let actions: ChatActions
    let limits: RateLimits

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/channels/:id/files", .bearer(.read), doc: .listFiles) { call in
                let channel: ChannelID = try call.pathID()
                let name = try Self.part(ofName: "query", call)
                return try await self.files("files \(channel) \(name ?? "")", call) { before, limit in
                    try await self.actions.listFiles(
                        ListFiles(in: channel, for: try call.actor, before: before, matching: name, limit: limit),
                        call.consistency)
                } write: {
                    $0.file($1, received: $1.size)
                }
            },
            RestRoute(.get, "/v1/search/files", .bearer(.read), doc: .searchFiles) { try await self.searchFiles($0) },
        ]
    }

    /// A page, newest first.
    private func files(
        _ list: String, _ call: RestCall, _ find: (FileID?, UInt32) async throws -> [FileRecord],
        write: (inout JSONWriter, FileRecord) -> Void
    ) async throws -> RestAnswer {
        let limit = try call.limit()
        let page = ListPage(name: list, reader: try call.actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let before = try page.position(call.query["cursor"]) { FileID($0) }
        let files = try await find(before, limit)
        let next = files.count == Int(limit) ? files.last?.id.description : nil
        return .json { page.write(files, next: next, to: &$0, write) }
    }

    private static func part(ofName field: String, _ call: RestCall) throws(Problem) -> String? {
        guard let text = call.query[field]?.trimmingBlanks, !text.isEmpty else { return nil }
        guard text.utf8.count <= FileRecord.nameBytesMax else {
            throw Problem([FieldError(field: field, .tooLong(max: FileRecord.nameBytesMax, .bytes))])
        }
        return text
    }

    /// Files of the caller's channels, or of one channel, whose names have the words of `q` in them, the newest first.
    private func searchFiles(_ call: RestCall) async throws -> RestAnswer {
        let viewer = try call.actor
        let limit = try call.limit()
        let name = try Self.part(ofName: "q", call)
        let text = try call.searchFilters(with: try SearchText(name ?? ""), ignoresFeatures: true)
        guard !text.wantedText().isEmpty || !text.isEmpty || call.query["has"] != nil else {
            throw Problem([FieldError(field: "q", .required)])
        }
        try self.limits.searches.spend(viewer.user, call.context)
        let list = "file search \(call.query["q"] ?? "") \(call.query["channel_id"] ?? "")"
        let page = ListPage(name: list, reader: viewer.user, cursors: SignedCursors(try self.actions.secrets()))
        let cursor = try page.position(call.query["cursor"]) { FileID($0) }
        let found = try await self.actions.searchFiles(
            text, before: cursor, limit: limit, zone: call.searchZone, viewer: viewer, call.consistency)
        let (files, next) = found.page(Int(limit))
        let search = FileNameSearch(found.name ?? "")
        return .json { writer in
            page.write(files, next: next?.description, lacks: .shards(!found.hasAllChannels), to: &writer) {
                writer, file in
                writer.beginObject()
                writer.key("file")
                writer.file(file, received: file.size)
                writer.field("highlight", Self.highlight(search.places(in: file.name) ?? [], in: file.name))
                writer.endObject()
            }
        }
    }

    /// The name as HTML, with a mark around the characters in `places`, which are ranges of bytes.
    private static func highlight(_ places: [Range<Int>], in name: String) -> String {
        let escapes: [Character: String] = ["&": "&amp;", "<": "&lt;", ">": "&gt;", "\"": "&quot;"]
        var (html, start, wasMarked) = ("", 0, false)
        for character in name {
            let bytes = start..<start + character.utf8.count
            let isMarked = places.contains { $0.overlaps(bytes) }
            if isMarked != wasMarked { html += isMarked ? "<mark>" : "</mark>" }
            // By scalars: an accent behind `<` must not hide it from escaping.
            for scalar in character.unicodeScalars { html += escapes[Character(scalar)] ?? String(scalar) }
            (start, wasMarked) = (bytes.upperBound, isMarked)
        }
        return wasMarked ? html + "</mark>" : html
    }
}

extension String {
    fileprivate var trimmingBlanks: String { self.trimmingCharacters(in: .whitespacesAndNewlines) }
}
