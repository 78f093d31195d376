import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Foundation
import HTTPTypes
import Hummingbird
import Identity

// The files of a channel, and finding files by their names.

extension RestService {
    var fileListRoutes: [RestRoute] {
        [
            RestRoute(.get, "/v1/channels/:id/files", .bearer, doc: .listFiles) { call in
                let channel: ChannelID = try call.pathID()
                let name = try Self.part(ofName: "query", call)
                return try await self.files("files \(channel) \(name ?? "")", call) { before, limit in
                    try await self.answer(
                        ListFiles(in: channel, for: try call.actor, before: before, matching: name, limit: limit),
                        call.consistency)
                } write: {
                    $0.file($1, received: $1.size)
                }
            },
            RestRoute(.get, "/v1/search/files", .bearer, doc: .searchFiles) { try await self.searchFiles($0) },
        ]
    }

    /// A page, newest first.
    private func files(
        _ list: String, _ call: RestCall, _ find: (FileID?, UInt32) async throws -> [FileRecord],
        write: (inout JSONWriter, FileRecord) -> Void
    ) async throws -> RestAnswer {
        let limit = try call.limit()
        let page = ListPage(name: list, reader: try call.actor.user, cursors: SignedCursors(try self.secrets()))
        let before = try page.position(call.query["cursor"]) { FileID($0) }
        let files = try await find(before, limit)
        let next = files.count == Int(limit) ? files.last?.id.description : nil
        return .json { page.write(files, next: next, to: &$0, write) }
    }

    private static func part(ofName field: String, _ call: RestCall) throws(Problem) -> String? {
        guard let text = call.query[field]?.trimmingBlanks, !text.isEmpty else { return nil }
        guard text.utf8.count <= FileRecord.nameBytesMax else {
            throw Problem([FieldError(field: field, detail: "must have at most \(FileRecord.nameBytesMax) bytes")])
        }
        return text
    }

    /// Files of the caller's channels, or of one channel, whose names have `q` in them: one page, the newest first.
    private func searchFiles(_ call: RestCall) async throws -> RestAnswer {
        let viewer = try call.actor
        let limit = try call.limit()
        let name = try Self.part(ofName: "q", call)
        let filters = try Self.filters(call, with: try SearchText(""))
        guard name != nil || !filters.isEmpty else { throw Problem([FieldError(field: "q", detail: "is required")]) }
        try self.spendSearch(viewer.user, call)
        var found: [FileRecord] = []
        if let wanted = try await self.request(for: filters, nil, limit, call) {
            let channels =
                wanted.channels.isEmpty
                ? try await self.answer(GetSidebar(viewer.user), call.consistency).channels : wanted.channels
            found = try await self.files(named: name, in: channels, wanted, for: viewer, call.consistency)
        }
        return .json { writer in
            writer.beginObject()
            writer.key("items")
            writer.beginArray()
            for file in found.sorted(by: { $0.id > $1.id }).prefix(Int(limit)) {
                writer.beginObject()
                writer.key("file")
                writer.file(file, received: file.size)
                writer.field("highlight", Self.highlight(name ?? "", in: file.name))
                writer.endObject()
            }
            writer.endArray()
            writer.nullField("next_cursor")
            writer.endObject()
        }
    }

    /// Channels that are asked at the same time.
    private static let askedAtOnce = 16

    private func files(
        named name: String?, in channels: [ChannelID], _ wanted: SearchRequest, for viewer: Actor,
        _ consistency: Consistency
    ) async throws -> [FileRecord] {
        try await withThrowingTaskGroup(of: [FileRecord].self) { group in
            var found: [FileRecord] = []
            for (place, channel) in channels.enumerated() {
                if place >= Self.askedAtOnce, let files = try await group.next() { found += files }
                group.addTask {
                    do {
                        return try await self.files(named: name, in: channel, wanted, for: viewer, consistency)
                    } catch let problem as Problem where problem.code == .notFound {
                        // Nothing is found in a channel that one may not see.
                        return []
                    }
                }
            }
            for try await files in group { found += files }
            return found
        }
    }

    /// Pages of a channel's files that are looked through for those of one person.
    private static let pagesMax = 20

    private func files(
        named name: String?, in channel: ChannelID, _ wanted: SearchRequest, for viewer: Actor,
        _ consistency: Consistency
    ) async throws -> [FileRecord] {
        // Ids begin with the time at which their upload began, by the clock of some node.
        var before = wanted.before.map { time in
            FileID(high: UInt64(max(time.milliseconds + Self.clocksMilliseconds, 0)) << 16, low: 0)
        }
        var found: [FileRecord] = []
        for _ in 0..<Self.pagesMax {
            let page = try await self.answer(
                ListFiles(in: channel, for: viewer, before: before, matching: name, limit: Self.pageLength), consistency
            )
            for file in page {
                if let after = wanted.after, file.createdAt < after { return found }
                guard wanted.author.map({ file.uploader == $0 }) ?? true,
                    wanted.before.map({ file.createdAt < $0 }) ?? true
                else { continue }
                found.append(file)
            }
            before = page.last?.id
            if page.count < Int(Self.pageLength) || found.count >= Int(wanted.limit) { break }
        }
        return found
    }

    private static let pageLength: UInt32 = 200
    /// How far clocks of nodes may be apart.
    private static let clocksMilliseconds: Int64 = 3_600_000

    /// The name as HTML, with a mark round the first place that was looked for.
    static func highlight(_ part: String, in name: String) -> String {
        func escaped(_ text: some StringProtocol) -> String {
            text.reduce(into: "") { html, character in
                switch character {
                case "&": html += "&amp;"
                case "<": html += "&lt;"
                case ">": html += "&gt;"
                case "\"": html += "&quot;"
                default: html.append(character)
                }
            }
        }
        guard !part.isEmpty, let range = name.range(of: part, options: [.caseInsensitive]) else { return escaped(name) }
        return escaped(name[..<range.lowerBound]) + "<mark>" + escaped(name[range]) + "</mark>"
            + escaped(name[range.upperBound...])
    }
}

extension String {
    fileprivate var trimmingBlanks: String { self.trimmingCharacters(in: .whitespacesAndNewlines) }
}
