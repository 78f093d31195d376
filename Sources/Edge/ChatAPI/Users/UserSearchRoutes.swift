import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Identity
import JSON
import Markdown
import RouteKit
import UseCases

/// Finding people by name.
struct UserSearchRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/users", .bearer(.read), doc: .findUsers) { call in
                if let ids = call.query["ids"] { return try await self.namedUsers(ids, call) }
                return try await self.findUsers(call, parameter: "query")
            },
            RestRoute(.get, "/v1/search/users", .bearer(.read), doc: .searchUsers) {
                try await self.findUsers($0, parameter: "q")
            },
        ]
    }

    /// People in the order of their user names, by the beginning of the user name or of a word of the display name.
    private func findUsers(_ call: RestCall, parameter: String) async throws -> RestAnswer {
        let actor = try call.actor
        let prefix = NameText.composed(call.query[parameter] ?? "")
        guard prefix.utf8.count <= FormLimits.displayNameBytesMax else {
            throw Problem([FieldError(field: parameter, .tooLong(max: 512, .bytes))])
        }
        let showsDeactivated = try call.flag("deactivated")
        guard !showsDeactivated || actor.role == .admin else { throw Problem(.forbidden) }
        let limit = try call.limit()
        let page = ListPage(
            name: "users \(showsDeactivated) \(prefix)", reader: actor.user,
            cursors: SignedCursors(try self.actions.secrets()))
        let after = try page.position(call.query["cursor"]) { $0 } ?? ""
        let (found, next) = try await self.accounts(
            prefix: prefix, after: after, limit: limit, includesDeactivated: showsDeactivated, viewer: actor,
            call.consistency)
        let people = try await self.people(of: found, call.consistency)
        return .json { writer in
            page.write(people, next: next, to: &writer) {
                $0.user(
                    $1.user, $1.profile, bot: self.actions.bot($1.user.id),
                    hasSecondFactor: self.actions.hasSecondFactor($1.user.id),
                    view: UserView(of: $1.user.id, by: actor))
            }
        }
    }

    /// What a guest's list looks through: so many accounts, so often.
    private static let guestPageMax: UInt32 = 1_000

    private static let guestPagesMax = 10

    /// The accounts of a page, and where the next one begins if there is one. A guest's page has people it shares a
    /// channel with only, and so has its cursor.
    private func accounts(
        prefix: String, after: String, limit: UInt32, includesDeactivated: Bool, viewer: Principal,
        _ consistency: Consistency
    ) async throws -> (page: [AccountRecord], next: String?) {
        func listed(after: String, limit: UInt32) async throws -> [AccountRecord] {
            let query = FindAccounts(
                prefix: prefix, after: after, limit: limit, includesDeactivated: includesDeactivated)
            let found = try await self.actions.answer(query, consistency)
            return found
        }
        guard viewer.role == .guest else {
            let found = try await listed(after: after, limit: limit)
            return (found, found.count == Int(limit) ? found.last?.username : nil)
        }
        var shown: [AccountRecord] = []
        var last = after
        for _ in 0..<Self.guestPagesMax {
            let found = try await listed(after: last, limit: Self.guestPageMax)
            let known = try await SharedPeople(self.actions.chat).known(of: found.map(\.id), to: viewer)
            shown += found.filter { known.contains($0.id) }
            if shown.count > Int(limit) {
                let page = Array(shown.prefix(Int(limit)))
                return (page, page.last?.username)
            }
            guard found.count == Int(Self.guestPageMax), let end = found.last else { break }
            last = end.username
        }
        return (shown, nil)
    }

    /// The people of a page, in its order; each is of a shard of its own.
    private func people(
        of accounts: [AccountRecord], _ consistency: Consistency
    ) async throws -> [(user: UserRecord, profile: ProfileExtra)] {
        var found: [UserID: (user: UserRecord, profile: ProfileExtra)] = [:]
        try await withThrowingTaskGroup(of: (user: UserRecord, profile: ProfileExtra).self) { tasks in
            for account in accounts {
                tasks.addTask { try await self.actions.person(of: account, consistency) }
            }
            for try await person in tasks { found[person.user.id] = person }
        }
        return accounts.compactMap { found[$0.id] }
    }
}
