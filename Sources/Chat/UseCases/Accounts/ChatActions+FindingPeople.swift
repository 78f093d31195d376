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
        return try await self.listedProfiles(of: ids.filter(known.contains), consistency).compactMap { $0 }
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

    /// The people of a page, in its order, with the standing that the directory gives them.
    package func people(
        of accounts: [AccountRecord], _ consistency: Consistency
    ) async throws -> [(user: UserRecord, profile: ProfileExtra)] {
        try zip(accounts, try await self.listedProfiles(of: accounts.map(\.id), consistency)).map { account, found in
            guard var person = found else { throw Problem(Refusal.notFound) }
            person.user.username = account.username
            person.user.role = account.role
            person.user.deactivatedAt = account.deactivatedAt
            return person
        }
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
