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
                    try await self.actions.answer(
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
        let filters = try call.searchFilters(with: try SearchText(""))
        guard name != nil || !filters.isEmpty else { throw Problem([FieldError(field: "q", .required)]) }
        try self.limits.searches.spend(viewer.user, call.context)
        let list = "file search \(call.query["q"] ?? "") \(call.query["channel_id"] ?? "")"
        let page = ListPage(name: list, reader: viewer.user, cursors: SignedCursors(try self.actions.secrets()))
        let cursor = try page.position(call.query["cursor"]) { FileID($0) }
        var found = FoundFiles()
        if let wanted = try await self.actions.searchRequest(
            for: filters, limit: limit, zone: call.searchZone, viewer: viewer.user, call.consistency)
        {
            let channels =
                wanted.channels.isEmpty
                ? try await self.actions.answer(GetSidebar(viewer.user), call.consistency).channels : wanted.channels
            found = try await self.files(named: name, in: channels, before: cursor, wanted, viewer, call.consistency)
            if !wanted.channels.isEmpty, !found.stopped.isEmpty { throw ServiceError.unavailable(retryAfterSeconds: 1) }
        }
        let (files, next) = found.page(Int(limit))
        let search = FileNameSearch(name ?? "")
        return .json { writer in
            page.write(files, next: next?.description, lacks: .shards(!found.stopped.isEmpty), to: &writer) {
                writer, file in
                writer.beginObject()
                writer.key("file")
                writer.file(file, received: file.size)
                writer.field("highlight", Self.highlight(search.places(in: file.name) ?? [], in: file.name))
                writer.endObject()
            }
        }
    }

    private struct FoundFiles: Sendable {
        var files: [FileRecord] = []
        /// Files with lower ids were not looked at in some channel; nil if all were.
        var reached: FileID?
        /// Shards that were unavailable.
        var stopped: Set<ShardID> = []

        mutating func add(_ other: FoundFiles) {
            self.files += other.files
            self.stopped.formUnion(other.stopped)
            self.reached = [self.reached, other.reached].compactMap { $0 }.max()
        }

        func page(_ limit: Int) -> (files: [FileRecord], next: FileID?) {
            let sure = self.files.filter { file in self.reached.map { file.id >= $0 } ?? true }.sorted { $0.id > $1.id }
            let page = Array(sure.prefix(limit))
            return (page, sure.count > limit ? page.last?.id : self.reached)
        }
    }

    /// Channels that are asked at the same time.
    private static let askedAtOnce = 16

    private func files(
        named name: String?, in channels: [ChannelID], before cursor: FileID?, _ wanted: SearchRequest,
        _ viewer: Principal, _ consistency: Consistency
    ) async throws -> FoundFiles {
        try await withThrowingTaskGroup(of: FoundFiles.self) { group in
            var found = FoundFiles()
            for (place, channel) in channels.enumerated() {
                if place >= Self.askedAtOnce, let files = try await group.next() { found.add(files) }
                let shard = self.actions.chat.shard(of: channel)
                guard !found.stopped.contains(shard) else { continue }
                group.addTask {
                    do {
                        return try await self.files(
                            named: name, in: channel, before: cursor, wanted, viewer, consistency)
                    } catch let problem as Problem where problem.code == .notFound {
                        // Nothing is found in a channel that one may not see.
                        return FoundFiles()
                    } catch ServiceError.unavailable {
                        return FoundFiles(stopped: [shard])
                    }
                }
            }
            for try await files in group { found.add(files) }
            return found
        }
    }

    /// Pages of a channel's files that one request looks through for those of one person.
    private static let pagesMax = 20

    private func files(
        named name: String?, in channel: ChannelID, before cursor: FileID?, _ wanted: SearchRequest,
        _ viewer: Principal,
        _ consistency: Consistency
    ) async throws -> FoundFiles {
        // Ids begin with the time at which their upload began, by the clock of some node.
        let latest = wanted.before.map { time in
            FileID(high: UInt64(max(time.milliseconds + Self.clocksMilliseconds, 0)) << 16, low: 0)
        }
        var before = [cursor, latest].compactMap { $0 }.min()
        var found: [FileRecord] = []
        for _ in 0..<Self.pagesMax {
            let page = try await self.actions.answer(
                ListFiles(in: channel, for: viewer, before: before, matching: name, limit: Self.pageLength), consistency
            )
            for file in page {
                if let after = wanted.after, file.createdAt < after { return FoundFiles(files: found) }
                guard wanted.author.map({ file.uploader == $0 }) ?? true,
                    wanted.before.map({ file.createdAt < $0 }) ?? true
                else { continue }
                found.append(file)
            }
            guard page.count == Int(Self.pageLength) else { return FoundFiles(files: found) }
            before = page.last?.id
            if found.count >= Int(wanted.limit) { break }
        }
        return FoundFiles(files: found, reached: before)
    }

    private static let pageLength: UInt32 = 200
    /// How far clocks of nodes may be apart.
    private static let clocksMilliseconds: Int64 = 3_600_000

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
