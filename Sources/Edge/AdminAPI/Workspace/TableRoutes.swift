import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import RouteKit
import UseCases

/// The administrators' tables of people and channels, with filters and counts.
struct TableRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/admin/users", .admin(.account), doc: .listPeopleTable) { try await self.people($0) },
            RestRoute(.get, "/v1/admin/channels", .admin(.account), doc: .listChannelTable) {
                try await self.channels($0)
            },
        ]
    }

    fileprivate static let recentDays: Int64 = 30
    fileprivate static let personStatuses = StatusChoices<PersonStatus>(inactive: .deactivated)
    fileprivate static let channelStatuses = StatusChoices<ChannelStatus>(inactive: .archived, apart: .abandoned)

    private func people(_ call: RestCall) async throws -> RestAnswer {
        let request = try TableRequest("people", call, self.actions)
        let filter = PeopleFilter(
            text: try call.searchText(), statuses: try call.choice("status", Self.personStatuses.all),
            roles: try call.choice("role", [("any", Role.allCases)] + Role.allCases.map { ($0.name, [$0]) }),
            order: try call.choice("sort", PeopleFilter.Order.allCases.map { ($0.name, $0) }),
            activeSince: self.actions.now().advanced(byMilliseconds: -Self.recentDays * 86_400_000))
        let table = try await self.actions.peopleTable(filter, request.range, viewer: try call.actor, call.consistency)
        let byStatus = Self.personStatuses.all.map { (name: $0.name, count: table.page.count($0.value, filter.roles)) }
        let byRole = Role.allCases.map { (name: $0.name, count: table.page.count(filter.statuses, [$0])) }
        let accounts = self.actions.chat.directory.accounts
        let total = table.page.count(filter.statuses, filter.roles)
        let ends = try await self.ends(of: table.page.rows.map(\.user), call.consistency)
        let origins = try await self.actions.origins(of: table.page.rows.map(\.user.id), call.consistency)
        let users = table.page.rows.map(\.user.id)
        let bytes = users.isEmpty ? nil : try await self.actions.fileBytes(ofEach: users)
        return try await request.response(table, total: total, counts: byStatus + byRole) { writer, row in
            writer.beginObject()
            writer.key("user")
            writer.user(row.user, row.profile, hasSecondFactor: accounts.hasSecondFactor(row.user.id), view: .full)
            writer.field("last_active_at", row.lastActiveAt)
            writer.field("erased", row.isErased)
            writer.field("expires_at", ends[row.user.id])
            if let bytes { writer.field("file_bytes", bytes[row.user.id] ?? 0) } else { writer.nullField("file_bytes") }
            writer.originField(origins[row.user.id])
            writer.endObject()
        }
    }

    private func ends(of users: [UserRecord], _ consistency: Consistency) async throws -> [UserID: Timestamp] {
        let query = GetAccountEnds(users.filter { $0.role == .guest }.map(\.id))
        guard !query.users.isEmpty else { return [:] }
        let ends: [AccountEnd]
        do {
            ends = try await self.actions.answer(query, consistency)
        } catch let error as ServiceError where error.isShardUnavailable {
            ends = try await self.actions.answer(query, .local)
        }
        return Dictionary(ends.map { ($0.user, $0.at) }) { first, _ in first }
    }

    private func channels(_ call: RestCall) async throws -> RestAnswer {
        let request = try TableRequest("channels", call, self.actions)
        let (actor, text) = (try call.actor, try call.searchText())
        let statuses = try call.choice("status", Self.channelStatuses.all)
        let canDeleteAbandoned: Bool = self.actions.chat.directory.registry.activeVersion >= .sixth
        guard canDeleteAbandoned || !statuses.contains(.abandoned) else {
            throw Problem(
                .unsupportedVersion, detail: "Run `roost ctl upgrade finalize` before you list abandoned channels.")
        }
        let order = try call.choice("sort", ListChannelTable.Order.allCases.map { ($0.name, $0) })
        let table = try await self.actions.table(request.range, call.consistency) {
            ListChannelTable($0, text: text, statuses: statuses, order: order, $1, viewer: actor)
        }
        var counts: [(name: String, count: UInt64)] = Self.channelStatuses.all.map {
            (name: $0.name, count: canDeleteAbandoned || $0.value != [.abandoned] ? table.page.count($0.value) : 0)
        }
        counts.append(("hidden", table.page.hiddenCount))
        return try await request.response(table, total: table.page.count(statuses), counts: counts) { writer, row in
            writer.beginObject()
            writer.field("id", row.channel.id)
            writer.field("name", row.channel.name)
            writer.field("type", row.channel.type.name)
            writer.field("topic", row.channel.topic)
            writer.field("member_count", row.channel.memberCount)
            writer.field("created_by", row.channel.createdBy)
            writer.field("created_at", row.channel.createdAt)
            writer.field("archived_at", row.channel.archivedAt)
            writer.field("last_message_at", row.lastMessageAt)
            writer.endObject()
        }
    }
}

/// The values of `status`: each single one, `active` for all but one, and `any`.
private struct StatusChoices<Status: NamedCase & Equatable & Sendable>: Sendable {
    let all: [(name: String, value: [Status])]

    /// - Parameter apart: neither `active` nor `any` includes it.
    init(inactive: Status, apart: Status? = nil) {
        let each = Array(Status.allCases)
        let usual: [Status] = each.filter { $0 != apart }
        self.all = [("active", usual.filter { $0 != inactive })] + each.map { ($0.name, [$0]) } + [("any", usual)]
    }

    var names: [String] { self.all.map(\.name) }
}

extension RestCall {
    /// The first choice is the default.
    fileprivate func choice<Value>(_ field: String, _ choices: [(name: String, value: Value)]) throws(Problem) -> Value
    {
        let wanted = self.query[field] ?? choices[0].name
        if let found = choices.first(where: { $0.name.utf8.elementsEqual(wanted.utf8) }) { return found.value }
        let names = choices.map { "'\($0.name)'" }.joined(separator: ", ")
        throw Problem([FieldError(field: field, .notAllowedValue("must be one of \(names)"))])
    }

    fileprivate func searchText() throws(Problem) -> String {
        let text = self.query["query"] ?? ""
        guard text.utf8.count <= FormLimits.nameBytesMax else {
            throw Problem([FieldError(field: "query", .tooLong(max: FormLimits.nameBytesMax, .bytes))])
        }
        return text
    }
}

extension RouteDoc {
    private static let searchText = Schema.text(bytesMax: FormLimits.nameBytesMax)

    fileprivate static let listPeopleTable = RouteDoc(
        "listPeopleTable", .administration, "List and count people, with their last activity. Bots are left out.",
        [
            .query("query", searchText, "Words that the name, username, email address or job title contains."),
            .query(
                "status", .choice(TableRoutes.personStatuses.names),
                "Default: `active`, which is not deactivated. `recent` was active in the last "
                    + "\(TableRoutes.recentDays) days, and `inactive` only before."),
            .query("role", .choice(["any"] + Role.allCases.map(\.name)), "Default: `any`."),
            .query(
                "sort", .choice(PeopleFilter.Order.allCases.map(\.name)),
                "Default: `name`. `file_bytes` also lists the bots that have files."),
        ] + TableRequest.parameters(),
        answers: [
            .ok(
                TableRequest.schema(
                    .object([
                        .init("user", .ref(.user)),
                        .init("last_active_at", .nullable(.described(.time, "Null if no sign-in is on record."))),
                        .init("erased", .bool),
                        .init("expires_at", .nullable(.described(.time, "When a guest's account ends."))),
                        .init(
                            "file_bytes", .nullable(.described(.count, "The size of their uploads. Null if unknown."))),
                        .init("origin", Schema.accountOrigin),
                    ]), counts: TableRoutes.personStatuses.names + Role.allCases.map(\.name),
                    about: "What `total` would be with each other `status` or `role`."))
        ], refusals: [.unsupportedVersion],
        description: """
            Each request reads all rows, so take large pages.

            `last_active_at` is the last sign-in or refresh of a session, which an open client does every few \
            minutes. It is null for someone who uses only a provider's access tokens, or whose name was erased.
            """)

    fileprivate static let listChannelTable = RouteDoc(
        "listChannelTable", .administration, "List and count the public channels and your private ones.",
        [
            .query("query", searchText, "Words that the name or topic contains."),
            .query(
                "status", .choice(TableRoutes.channelStatuses.names),
                "Default: `active`, which is not archived. Only `abandoned` lists the private channels without members. "
                    + "Their `name` and `topic` are empty."),
            .query("sort", .choice(ListChannelTable.Order.allCases.map(\.name)), "Default: `name`."),
        ] + TableRequest.parameters(),
        answers: [
            .ok(
                TableRequest.schema(
                    .object([
                        .init("id", .id(ChannelID.self)), .init("name", .text),
                        .init("type", .choice(["public", "private"])), .init("topic", .text),
                        .init("member_count", .count), .init("created_by", .id(UserID.self)),
                        .init("created_at", .time), .init("archived_at", .nullable(.time)),
                        .init("last_message_at", .nullable(.described(.time, "Replies in threads do not count."))),
                    ]), counts: TableRoutes.channelStatuses.names + ["hidden"],
                    about: "What `total` would be with each other `status`. `hidden` counts the private channels that "
                        + "you are not in, whatever the `query`."))
        ], refusals: [.unsupportedVersion],
        description: """
            Each request reads all rows, so take large pages. For abandoned channels, `query` is compared with \
            the id.
            """)
}
