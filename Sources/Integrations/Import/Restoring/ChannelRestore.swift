import ChatModel
import ClientProtocol
import ClusterModel
import JSON
import SlackFormat

/// Copies a channel of a restore point into the running cluster, as a new private channel of the administrator.
///
/// It uses the routes of an import, with the accounts that exist. So it can be repeated, and changes nobody's account.
package struct ChannelRestore: Sendable {
    package struct Report: Encodable, Sendable {
        package var id: String = ""
        package var name: String = ""
        package var point: String
        /// An earlier run has created the copy.
        package var exists: Bool = false
        /// A preview counts what the point has for the copy, and a run what it has added.
        package var messages: Int = 0
        package var files: Int = 0
        /// The messages of erased and redacted people.
        package var redacted: Int = 0
        package var expired: Int = 0
        /// The workspace's, which applies to the copy.
        package var retentionDays: Int64?
        /// Only an audited run names them, so a preview has none.
        package var formerMembers: [String] = []
        package var formerOwners: [String] = []
        package var errors: [String] = []
    }

    /// Returns nil for a chunk that the archive has lost.
    package typealias ChunkReader = @Sendable (FileChunk, ShardID) async throws -> [UInt8]?

    private struct Account: Decodable {
        let id: String
        let username: String
        let is_bot: Bool?
        let deactivated_at: String?
    }

    package private(set) var report: Report
    package let source: SpooledChannel
    private let server: any ImportServer
    private let chunks: ChunkReader
    private var accounts: [UserID: Account] = [:]
    private var messages: RestoredMessages
    /// The workspace's retention would delete what is older.
    private let horizon: Int64
    /// How many copies of this point were deleted. Their ids cannot be used again.
    private var deletedCopies: Int = 0

    /// Makes the preview, and writes nothing.
    package init(_ source: SpooledChannel, into server: any ImportServer, now: Timestamp, chunks: @escaping ChunkReader)
        async throws
    {
        struct Page: Decodable { let items: [Account] }
        (self.source, self.server, self.chunks) = (source, server, chunks)
        let days = try await server.retentionDays()
        self.report = Report(point: CalendarTime(source.point).text, retentionDays: days)
        self.horizon = days.map { now.milliseconds - $0 * 86_400_000 } ?? .min
        for batch in Array(source.authors.union(source.members.map(\.user))).batches(of: 100) {
            let page: Page = try await server.get("/v1/users?ids=" + batch.map(\.description).joined(separator: ","))
            for account in page.items { if let id = UserID(account.id) { self.accounts[id] = account } }
        }
        self.messages = RestoredMessages(
            accounts: self.accounts.mapValues { $0.is_bot == true ? .bot : .person },
            redactions: try await AuditTrail(server).redactions())
        for page in source.pages {
            for view in try source.read(page).messages where view.deletedAt == nil { self.count(view) }
        }
        try await self.chooseName()
    }

    private mutating func count(_ view: MessageView) {
        if self.messages.isRedacted(view.author, in: view) {
            self.report.redacted += 1
        } else if view.createdAt.milliseconds < self.horizon {
            self.report.expired += 1
        } else {
            self.report.messages += 1
            self.report.files += view.content.files.count { !$0.isDeleted }
        }
    }

    private mutating func chooseName() async throws {
        let name = self.source.view.channel.name
        for attempt in 0..<100 {
            let taken = attempt - self.deletedCopies
            self.report.name = RepairedName.channel(
                taken == 0 ? name : name + "-restored", qualifier: nil, number: max(taken, 1))
            let state = try await self.open(isDryRun: true)
            if state.status == "deleted" { self.deletedCopies += 1 }
            guard ["created", "exists"].contains(state.status), let id = state.id, let name = state.name else {
                continue
            }
            (self.report.id, self.report.name, self.report.exists) = (id, name, state.status == "exists")
            return
        }
        throw ImportFailure("cannot find a free name for the copy of #\(name)")
    }

    private func open(isDryRun: Bool) async throws -> ChannelState {
        let (channel, point) = (self.source.view.channel, self.source.point.milliseconds)
        // History only grows at its end, so a longer retention needs a new copy.
        let days = self.report.retentionDays ?? 0
        let request = JSONObject(fields: [
            "dry_run": isDryRun, "key": "backup/\(channel.id)/\(point)/\(self.deletedCopies)/\(days)",
            "type": "private",
            "name": self.report.name, "topic": channel.topic,
            "created_at": min(channel.createdAt.milliseconds, try self.firstTime()),
            "restored_from": JSONObject(fields: ["channel_id": channel.id.description, "point": point]),
        ])
        return try await self.server.post("channels", request.bytes)
    }

    private func firstTime() throws -> Int64 {
        try self.source.pages.first.flatMap { try self.source.read($0).messages.first?.createdAt.milliseconds } ?? .max
    }

    /// - Parameter progress: gets the number of messages that are done.
    package mutating func run(progress: (Int) -> Void) async throws {
        let state = try await self.open(isDryRun: false)
        guard ["created", "exists"].contains(state.status), let id = ChannelID(self.report.id) else {
            throw ImportFailure("somebody else has just taken the name #\(self.report.name)")
        }
        let total = self.report.messages
        var done = 0
        (self.report.messages, self.report.files) = (0, 0)
        for page in self.source.pages {
            let (views, files) = try self.source.read(page)
            var (batch, bytes): ([OutgoingMessage], Int) = ([], 0)
            for view in views {
                var message = self.messages.next(view)
                guard message.place.at >= self.horizon, state.position.map({ message.place > $0 }) ?? true else {
                    continue
                }
                if !message.isDeleted { try await self.attach(view.content.files, among: files, to: &message, in: id) }
                // Each file counts as a fortieth of a request, because an interrupted run uploads its batch again.
                let size = message.sizeBound + 25_000 * view.content.files.count
                if bytes + size > 1_000_000 {
                    try await self.store(batch, in: id)
                    (batch, bytes) = ([], 0)
                }
                batch.append(message)
                bytes += size
            }
            try await self.store(batch, in: id)
            done += views.count
            progress(min(done, total))
        }
        let caller: Account = try await self.server.get("/v1/users/me")
        let owner = JSONObject(fields: ["user_id": caller.id, "owner": true])
        try await self.server.send("channels/\(id)/members", JSONObject(fields: ["members": [owner]]).bytes)
        try await self.server.send("channels/\(id)/finish", JSONObject().bytes)
        self.report.formerMembers = self.activeNames(of: self.source.members)
        self.report.formerOwners = self.activeNames(of: self.source.members.filter { $0.role == .owner })
    }

    private func activeNames(of members: [MemberRecord]) -> [String] {
        members.compactMap { self.accounts[$0.user] }.filter { $0.deactivated_at == nil }.map(\.username).sorted()
    }

    private mutating func store(_ batch: [OutgoingMessage], in channel: ChannelID) async throws {
        guard !batch.isEmpty else { return }
        let request = JSONWriter.object { $0.objects("messages", batch) { $1.write(to: &$0) } }
        let stored: ChannelImport.Stored = try await self.server.post("channels/\(channel)/messages", request)
        self.report.messages += batch.count { !$0.isDeleted } - stored.rejected.count - stored.expired
        self.report.files += batch.reduce(0) { $0 + $1.fileIDs.count }
        self.report.errors += stored.rejected.map { "a message was rejected: \($0.detail)" }
        guard stored.too_old > 0 else { return }
        throw ImportFailure("#\(self.report.name) was used before it was complete; delete it first")
    }

    private mutating func attach(
        _ attached: [AttachedFile], among files: [KeptFile], to message: inout OutgoingMessage, in channel: ChannelID
    ) async throws {
        for file in attached where !file.isDeleted {
            let named = ExportFile(name: file.name, mediaType: file.contentType)
            let bytes = try await self.bytes(of: files.first { $0.id == file.id })
            switch try await FileImport.upload(named, bytes, to: channel, at: message.place.at, self.server) {
            case .uploaded(let id): message.fileIDs.append(id)
            case .missing(let cause), .failed(let cause):
                self.report.errors.append("the file \(file.name) was left out: \(cause.replacing("_", with: " "))")
                var post = message.part.post
                post.appendLine(MessagePart.note(for: named))
                if post.text.utf8.count <= MessageContent.textBytesMax { message.part.post = post }
            }
        }
        // All of its files had been deleted, and an import takes no empty message.
        if message.fileIDs.isEmpty, message.part.post.text.isEmpty { message.part.post.text = "(file deleted)" }
    }

    private func bytes(of file: KeptFile?) async throws -> FileBytes {
        guard let file else { return .failed(cause: "it was blocked or not yet checked at that point") }
        let copy = try ScratchFile()
        for chunk in file.chunks {
            guard let bytes = try await self.chunks(chunk, file.id.shard) else {
                return .failed(cause: "it is damaged or missing in the archive")
            }
            try bytes.withUnsafeBytes { try copy.append($0) }
        }
        return .found(copy, size: file.chunks.reduce(0) { $0 + Int($1.size) })
    }
}
