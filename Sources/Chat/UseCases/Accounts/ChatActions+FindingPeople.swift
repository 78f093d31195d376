import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// A guest finds only those it shares a channel with.

extension Principal {
    package var mayListDeactivatedUsers: Bool { self.role == .admin }
}

extension ChatActions {
    package func profile(
        of user: UserID, viewer: Principal, _ consistency: Consistency = .linearizable
    ) async throws -> (UserRecord, ProfileExtra) {
        guard try await SharedPeople(self.chat).known(of: [user], to: viewer).contains(user) else {
            throw Problem(.notFound)
        }
        return try await self.profile(of: user, consistency)
    }

    /// In the order of `users`, without repetitions, unknown ids and people whom the viewer may not see.
    package func profiles(of users: [UserID], viewer: Principal, _ consistency: Consistency) async throws
        -> [GetProfile.Answer]
    {
        var seen: Set<UserID> = []
        let ids = users.filter { seen.insert($0).inserted }
        let known = try await SharedPeople(self.chat).known(of: ids, to: viewer)
        let found = try await withThrowingTaskGroup(of: GetProfile.Answer?.self) { tasks in
            for id in ids where known.contains(id) {
                tasks.addTask {
                    do {
                        return try await self.listedProfile(of: id, consistency)
                    } catch let problem as Problem where problem.code == .notFound {
                        return nil
                    }
                }
            }
            return try await tasks.reduce(into: [UserID: GetProfile.Answer]()) { found, person in
                if let person { found[person.user.id] = person }
            }
        }
        return ids.compactMap { found[$0] }
    }

    /// What a guest's list looks through: so many accounts, so often.
    private static let guestPageMax: UInt32 = 1_000

    private static let guestPagesMax = 10

    /// The accounts of a page, and where the next one begins if there is one. A guest's page has people it shares a
    /// channel with only, and so has its cursor.
    package func accounts(
        prefix: String, after: String, limit: UInt32, includesDeactivated: Bool, viewer: Principal,
        _ consistency: Consistency
    ) async throws -> (page: [AccountRecord], next: String?) {
        guard !includesDeactivated || viewer.mayListDeactivatedUsers else { throw Problem(.forbidden) }
        func listed(after: String, limit: UInt32) async throws -> [AccountRecord] {
            let query = FindAccounts(
                prefix: prefix, after: after, limit: limit, includesDeactivated: includesDeactivated)
            return try await self.answer(query, consistency)
        }
        guard viewer.role == .guest else {
            let found = try await listed(after: after, limit: limit)
            return (found, found.count == Int(limit) ? found.last?.username : nil)
        }
        var shown: [AccountRecord] = []
        var last = after
        for _ in 0..<Self.guestPagesMax {
            let found = try await listed(after: last, limit: Self.guestPageMax)
            let known = try await SharedPeople(self.chat).known(of: found.map(\.id), to: viewer)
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
    package func people(
        of accounts: [AccountRecord], _ consistency: Consistency
    ) async throws -> [(user: UserRecord, profile: ProfileExtra)] {
        var found: [UserID: (user: UserRecord, profile: ProfileExtra)] = [:]
        try await withThrowingTaskGroup(of: (user: UserRecord, profile: ProfileExtra).self) { tasks in
            for account in accounts {
                tasks.addTask { try await self.person(of: account, consistency) }
            }
            for try await person in tasks { found[person.user.id] = person }
        }
        return accounts.compactMap { found[$0.id] }
    }

    /// With the user's current role; nil for an unknown or deactivated user.
    package func activeActor(_ user: UserID) async throws -> Principal? {
        if let account = self.chat.directory.accounts[user] {
            return account.deactivatedAt == nil ? Principal(user, as: account.role) : nil
        }
        do {
            let record = try await self.user(user)
            return record.deactivatedAt == nil ? Principal(user, as: record.role) : nil
        } catch let problem as Problem where problem.code == .notFound {
            return nil
        }
    }
}
