import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import FilesAPI
import HTTPTypes
import Hummingbird
import Identity
import JSON
import RouteKit
import SlackFormat
import UseCases

/// What `roost ctl export` reads. Pages may be short or empty before the last one, which has no cursor.
/// An export needs two requests or more for each channel, so the administrator's rate limit does not apply.
struct ExportRoutes: Sendable {
    let actions: ChatActions
    let storage: FileStorage

    var routes: [RestRoute] {
        [
            RestRoute(.post, "/v1/admin/export", .admin(.account), keying: .ignored, doc: .startExport) {
                try await self.startExport($0)
            },
            RestRoute(
                .get, "/v1/admin/export/users", .admin(.account), traits: .unlimitedForAdministrators, doc: .exportUsers
            ) { try await self.exportUsers($0) },
            RestRoute(
                .get, "/v1/admin/export/channels", .admin(.account), traits: .unlimitedForAdministrators,
                doc: .exportChannels
            ) {
                try await self.exportChannels($0)
            },
            RestRoute(
                .get, "/v1/admin/export/channels/:id/members", .admin(.account), traits: .unlimitedForAdministrators,
                doc: .exportMembers
            ) {
                try await self.exportMembers($0)
            },
            RestRoute(
                .get, "/v1/admin/export/channels/:id/messages", .admin(.account), traits: .unlimitedForAdministrators,
                doc: .exportMessages
            ) {
                try await self.exportMessages($0)
            },
            RestRoute(
                .get, "/v1/admin/export/files/:id", .admin(.account), traits: .unlimitedForAdministrators,
                doc: .exportFile
            ) { try await self.exportFile($0) },
        ]
    }

    static let exportFilePartBytes: UInt64 = 4 << 20
    private static let exportPageItems: UInt32 = 500
    private static let exportPageUsers: UInt32 = 200
    /// Of texts and attachments. Their JSON is several times as large.
    private static let exportPageBytes = 256 << 10

    private func startExport(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        var fields = FieldReader(try await RestBody.optionalObject(call.request))
        let includesPrivate = fields.optionalFlag("private") ?? false
        let username = fields.optionalString("username")
        let account = username.flatMap { self.actions.chat.directory.accounts.account(named: $0.lowercased()) }
        if username != nil, account == nil {
            fields.refuse("username", .invalidReference("is not the name of an account"))
        }
        if let problem = fields.problem { throw problem }
        guard self.actions.chat.directory.registry.activeVersion >= .fourth else {
            throw Problem(ProblemCode.unsupportedVersion)
        }
        let action =
            switch (account == nil, includesPrivate) {
            case (true, false): "workspace.export"
            case (true, true): "workspace.export_private"
            case (false, false): "user.export"
            case (false, true): "user.export_private"
            }
        let note = AuditNote(
            actor: actor.user, action: action,
            target: account?.id.description ?? "", details: [], at: self.actions.now())
        try await self.actions.performRepeatedly(RecordAudit(note))
        let scope = ExportScope(
            includesPrivate: includesPrivate, user: account?.id,
            expiresAt: self.actions.now().advanced(byMilliseconds: ExportScope.lifetimeMilliseconds))
        let token = scope.token(for: actor.user, SignedCursors(try self.actions.secrets()))
        return .json { writer in
            writer.beginObject()
            writer.field("token", token)
            writer.field("expires_at", scope.expiresAt)
            writer.field("cluster_id", self.actions.chat.clusterID.description)
            writer.field("user_id", account?.id.description)
            writer.endObject()
        }
    }

    private func exportScope(_ call: RestCall) throws -> ExportScope {
        try ExportScope(call, SignedCursors(try self.actions.secrets()), now: self.actions.now())
    }

    private func exportPage(_ name: String, _ call: RestCall) throws -> ListPage {
        ListPage(
            name: "export \(name)", reader: try call.actor.user, cursors: SignedCursors(try self.actions.secrets()))
    }

    private func read<Answer>(_ part: GetExportPart, as expected: AnswerCase<Answer>) async throws -> Answer {
        guard let answer = expected.unwrap(try await self.actions.answer(part)) else {
            throw ServiceError.foreignAnswer
        }
        return answer
    }

    private func checkExported(_ channel: ChannelID, in scope: ExportScope) async throws {
        guard scope.includes(try await self.read(.channel(channel), as: .channel).channel) else {
            throw Problem(.notFound)
        }
    }

    /// Those of `channels` that the person of a one-person export cannot see now. A deactivated person sees none.
    private func hidden(_ channels: [ChannelID], in scope: ExportScope) async throws -> Set<ChannelID> {
        guard let user = scope.user else { return [] }
        let account = try await self.actions.account(user)
        guard account.deactivatedAt == nil else { return Set(channels) }
        let seen = try await self.actions.channels(channels, viewer: Principal(user, as: account.role), .linearizable)
        return Set(channels).subtracting(seen.map(\.channel.id))
    }

    private func exportUsers(_ call: RestCall) async throws -> RestAnswer {
        _ = try self.exportScope(call)
        let page = try self.exportPage("users", call)
        let after = try page.position(call.query["cursor"]) { $0 }
        let accounts = try await self.actions.answer(
            FindAccounts(prefix: "", after: after ?? "", limit: Self.exportPageUsers, includesDeactivated: true))
        let profiles = try await withThrowingTaskGroup(of: GetProfile.Answer?.self) { tasks in
            for account in accounts {
                tasks.addTask {
                    do {
                        return try await self.actions.profile(of: account.id)
                    } catch let problem as Problem where problem.code == .notFound {
                        // The account is still being created.
                        return nil
                    }
                }
            }
            return try await tasks.reduce(into: []) { $0.append($1) }.compactMap { $0 }
        }
        let next = accounts.count == Int(Self.exportPageUsers) ? accounts.last?.username : nil
        return .json { writer in
            page.write(profiles.sorted { $0.0.username < $1.0.username }, next: next, to: &writer) {
                $0.user($1.0, $1.1, bot: self.actions.bot($1.0.id), view: .full)
            }
        }
    }

    private func exportChannels(_ call: RestCall) async throws -> RestAnswer {
        let scope = try self.exportScope(call)
        let page = try self.exportPage("channels", call)
        var last = try page.position(call.query["cursor"]) { ChannelID($0) }
        let shards = self.actions.chat.channelShards.drop { shard in
            last.map { self.actions.chat.shard(of: $0) != shard } ?? false
        }
        var (views, next): ([ChannelView], ChannelID?) = ([], nil)
        for shard in shards where next == nil {
            let limit = Self.exportPageItems - UInt32(views.count)
            views += try await self.read(.channels(shard, after: last.take(), limit: limit), as: .channels)
            if views.count >= Self.exportPageItems { next = views.last?.channel.id }
        }
        views.removeAll { !scope.includes($0.channel) }
        let hidden = try await self.hidden(views.map(\.channel.id), in: scope)
        return .json { writer in
            page.write(views, next: next?.description, to: &writer) { writer, view in
                guard let user = scope.user, hidden.contains(view.channel.id) else { return writer.channel(view) }
                writer.channel(
                    ChannelRecord(
                        id: view.channel.id, name: "", type: view.channel.type, topic: "", createdBy: user,
                        createdAt: .zero, memberCount: 0, seq: 0))
            }
        }
    }

    private func exportMembers(_ call: RestCall) async throws -> RestAnswer {
        let channel: ChannelID = try call.pathID()
        try await self.checkExported(channel, in: try self.exportScope(call))
        let page = try self.exportPage("members \(channel)", call)
        let after = try page.position(call.query["cursor"]) { UserID($0) }
        let members = try await self.read(.members(channel, after: after, limit: Self.exportPageItems), as: .members)
        let next = members.count == Int(Self.exportPageItems) ? members.last?.user.description : nil
        return .json { writer in page.write(members, next: next, to: &writer) { $0.member($1) } }
    }

    private func exportMessages(_ call: RestCall) async throws -> RestAnswer {
        let channel: ChannelID = try call.pathID()
        let scope = try self.exportScope(call)
        try await self.checkExported(channel, in: scope)
        let isHidden = try await !self.hidden([channel], in: scope).isEmpty
        let page = try self.exportPage("messages \(channel)", call)
        let after = try page.position(call.query["cursor"]) { UInt64($0) } ?? 0
        let (found, head) = try await self.read(
            .messages(channel, after: after, limit: Self.exportPageItems), as: .messages)
        var (views, bytes, last): ([MessageView], Int, UInt64?) = ([], 0, nil)
        for var view in found where bytes < Self.exportPageBytes {
            last = view.id.seq
            guard scope.includes(author: view.author) else { continue }
            if isHidden { (view.reactions, view.pinnedAt, view.thread) = ([], nil, nil) }
            if view.reactions.contains(where: { $0.count > $0.users.count }) {
                view.reactions = try await self.read(.reactions(view.id), as: .reactions)
            }
            bytes += view.content.text.utf8.count + view.content.attachments.utf8.count + view.content.blocks.utf8.count
            bytes += view.reactions.reduce(0) { $0 + 16 * $1.users.count }
            views.append(view)
        }
        let next = last.flatMap { $0 < head ? "\($0)" : nil }
        // Weighs each message beside its text, so that a full page is never written on the event loop.
        return await .json(texts: bytes + 512 * views.count) { [views] writer in
            page.write(views, next: next, to: &writer) { writer, view in
                writer.beginObject()
                writer.key("message")
                writer.message(view, showsClientID: false)
                writer.field("mrkdwn", MrkdwnWriting.text(of: view.content, id: { $0.slackForm }))
                writer.endObject()
            }
        }
    }

    private func exportFile(_ call: RestCall) async throws -> RestAnswer {
        let scope = try self.exportScope(call)
        let offset = try call.number("offset") ?? 0
        let (file, pieces) = try await self.actions.answer(GetFilePieces(try self.storage.fileID(call), for: nil))
        guard case .channel(let channel) = file.home, file.message != nil, scope.includes(author: file.uploader) else {
            throw Problem(.notFound)
        }
        try await self.checkExported(channel, in: scope)
        switch file.state {
        case .clean: break
        case .pending: throw Problem(.notFound)
        case .scanning: throw Problem(.scanning)
        case .infected: throw Problem(.infected)
        case .unscanned: throw Problem.unscannedFile
        }
        let chunks = pieces.flatMap(\.chunks)
        let size = chunks.reduce(0) { $0 + UInt64($1.size) }
        let range = (offset..<offset + Self.exportFilePartBytes).clamped(to: 0..<size)
        guard let place = try await self.storage.transfers.wait(for: try call.actor.user) else {
            throw Problem(.overloaded)
        }
        let output = try await FileOutput(chunks, range, of: file.id.shard, from: try self.storage.files.chunks())
        var answer = RestAnswer(status: .ok, contentType: "application/octet-stream", body: [])
        answer.stream = output.body(
            place, TransferWatch(call.context.channel, patience: self.storage.settings.transferTimeout))
        return answer
    }
}
