import ChatModel
import ClientProtocol
import ClusterModel
import Foundation
import JSON

/// The account that stands for a person of the export.
struct ImportedPerson: Sendable {
    let id: UserID
    let username: String
    var isActive = true
}

/// Creates the accounts of an export's people, or finds those of an earlier run.
struct PeopleImport {
    private struct Candidate {
        let person: ExportPerson
        var username: String
        var refusals = 0
    }

    private struct Response: Decodable {
        struct Item: Decodable {
            let id: String?
            let status: String
            let username: String?
            let active: Bool?
            let email_taken: Bool?
            let email_user_id: String?
            let detail: String?
            let mapped: Bool?
            let loss: String?
        }
        let items: [Item]
    }

    let server: any ImportServer
    let keys: ImportKeys
    let isDryRun: Bool
    /// The administrator vouches for all addresses.
    private let trustsEmails: Bool
    private(set) var accounts: [String: ImportedPerson] = [:]
    private(set) var changes = ImportReport()
    private(set) var slackIDs: [LaterRoutes.SlackID] = []
    /// Active in Roost, or about to be deactivated, although the export has them as deactivated.
    private(set) var leavers: Set<UserID> = []
    /// Those to whom the export gives less than an earlier one did.
    private var losses: [(person: ExportPerson, isDue: Bool)] = []
    private var mapped: [String: UserID] = [:]
    private var mappedByEmail: Set<String> = []
    private var claims = NameClaims()

    init(server: any ImportServer, keys: ImportKeys, isDryRun: Bool, trustsEmails: Bool) {
        self.trustsEmails = trustsEmails
        self.server = server
        self.keys = keys
        self.isDryRun = isDryRun
    }

    /// Applies `--map` and `--map-file`. Writes nothing.
    mutating func map(_ mappings: [PersonMapping], among people: [ExportPerson]) async throws {
        guard !mappings.isEmpty else { return }
        let accounts = try await AccountLookup(server: self.server).accounts(named: Set(mappings.map(\.account)))
        let keys = Set(people.map(\.key))
        var keysByName: [String: Set<String>] = [:]
        for person in people {
            for name in [person.key, person.username, person.email].compactMap(\.self) {
                keysByName[name.lowercased(), default: []].insert(person.key)
            }
        }
        var origins: [String: String] = [:]
        for mapping in mappings {
            let (name, origin) = (mapping.person, mapping.origin)
            let found = keys.contains(name) ? [name] : keysByName[name.lowercased()]?.sorted() ?? []
            guard let key = found.first, key == name || mapping.takesNames else {
                let hint = found.first.map { "; the key of that user is \($0)" } ?? ""
                throw ImportFailure("\(origin): the export has no user with the key \(name)\(hint)")
            }
            guard found.count == 1 else {
                throw ImportFailure(
                    "\(origin): several users of the export are \(name); give one of the keys \(found.prefix(5).joined(separator: ", "))"
                )
            }
            guard let account = accounts[mapping.account] else {
                let what = mapping.account.contains("@") ? "with the verified address" : "named"
                throw ImportFailure("\(origin): Roost has no user \(what) \(mapping.account)")
            }
            guard self.mapped.updateValue(account, forKey: key) ?? account == account else {
                throw ImportFailure("\(origin): \(name) has another account in \(origins[key] ?? "")")
            }
            origins[key] = origin
        }
        let candidates = people.filter { self.mapped[$0.key] != nil }.map(Self.known)
        for (candidate, item) in zip(candidates, try await self.send(candidates, isDryRun: true)) {
            let key = candidate.person.key
            guard item.id != self.mapped[key]?.description else { continue }
            throw ImportFailure(
                "\(origins[key] ?? key): an earlier run imported this person as "
                    + "\(item.username ?? "another account"), which cannot be changed; leave this mapping out")
        }
    }

    /// The accounts that have verified the addresses of people who have no account yet, by their keys. Writes nothing.
    ///
    /// The export must vouch for the address too. That of someone who has left may be another person's by now.
    func addressOwners(among people: [ExportPerson]) async throws -> [String: UserID] {
        let candidates = people.filter {
            $0.email != nil && ($0.isEmailVerified || self.trustsEmails) && !$0.isDeactivated && !$0.isBot
                && self.mapped[$0.key] == nil
        }.map(Self.known)
        var owners: [String: UserID] = [:]
        for (candidate, item) in zip(candidates, try await self.send(candidates, isDryRun: true)) {
            owners[candidate.person.key] = item.email_user_id.flatMap { UserID($0) }
        }
        return owners
    }

    /// Applies `--map-by-email`.
    mutating func map(toOwners owners: [String: UserID]) {
        self.mapped.merge(owners) { given, _ in given }
        self.mappedByEmail = Set(owners.keys)
    }

    /// The active people who would get a second account beside one with their name. Writes nothing.
    func namesakes(among people: [ExportPerson]) async throws -> [ExportPerson] {
        let candidates = people.filter {
            !$0.isDeactivated && !$0.isBot && self.mapped[$0.key] == nil
                && RepairedName.username($0.username, role: $0.role) == $0.username
        }.map { Candidate(person: $0, username: $0.username) }
        return zip(candidates, try await self.send(candidates, isDryRun: true))
            .filter { $1.status == "name_taken" }.map(\.0.person)
    }

    /// How many new accounts would get an address that is not verified. Writes nothing.
    func countUnverified(among people: [ExportPerson]) async throws -> Int {
        guard !self.trustsEmails else { return 0 }
        let candidates = people.filter { $0.hasUnverifiedEmail && self.mapped[$0.key] == nil }.map(Self.known)
        return try await self.send(candidates, isDryRun: true).count { $0.status != "exists" }
    }

    /// Demotes and deactivates as the export says, where Roost has not changed the account. Call it after `create`.
    ///
    /// - Returns: what was changed, and what was not.
    func applyLosses(isOlderExport: Bool) async throws -> ImportReport {
        let due = isOlderExport ? [] : self.losses.filter(\.isDue).map(\.person)
        if !self.isDryRun { _ = try await self.send(due.map(Self.known), isDryRun: false, appliesLosses: true) }
        var report = ImportReport()
        for (person, isDue) in self.losses {
            let name = self.accounts[person.key]?.username ?? person.key
            let detail = "\(name): \(person.isDeactivated ? "deactivated" : person.role.name)"
            report.change(isDue && !isOlderExport ? "user_restricted" : "user_not_restricted", naming: detail)
        }
        return report
    }

    /// For a key that has its account. The name is not used.
    private static func known(_ person: ExportPerson) -> Candidate { Candidate(person: person, username: "user") }

    private func send(_ candidates: [Candidate], isDryRun: Bool, appliesLosses: Bool = false) async throws
        -> [Response.Item]
    {
        var items: [Response.Item] = []
        for batch in candidates.batches(of: 200) {
            let body = self.body(batch, isDryRun: isDryRun, appliesLosses: appliesLosses)
            let response: Response = try await self.server.post("users", body)
            guard response.items.count == batch.count else {
                throw ImportFailure("malformed response from the server: users are missing")
            }
            items += response.items
        }
        return items
    }

    mutating func create(_ people: [ExportPerson], progress: (Int) -> Void) async throws {
        var pending = people.filter { self.mapped[$0.key] != nil }.map(Self.known)
        pending += self.candidates(people.filter { self.mapped[$0.key] == nil })
        while !pending.isEmpty {
            var refused: [Candidate] = []
            for batch in pending.batches(of: 200) {
                for (candidate, item) in zip(batch, try await self.send(Array(batch), isDryRun: self.isDryRun)) {
                    if let next = try self.accept(item, for: candidate) { refused.append(next) }
                }
                progress(self.accounts.count)
            }
            pending = refused
        }
    }

    /// A valid name goes to its owner before any repaired name is chosen, and to active people before others.
    private mutating func candidates(_ people: [ExportPerson]) -> [Candidate] {
        var candidates: [Candidate] = []
        var unnamed: [ExportPerson] = []
        for person in people.filter({ !$0.isDeactivated }) + people.filter(\.isDeactivated) {
            let isValid = RepairedName.username(person.username, role: person.role) == person.username
            if isValid, self.claims.claim(FoldedName.username(person.username)) {
                candidates.append(Candidate(person: person, username: person.username))
            } else {
                unnamed.append(person)
            }
        }
        return candidates + unnamed.map { Candidate(person: $0, username: self.nextName(for: $0, refusals: 0)) }
    }

    private mutating func nextName(for person: ExportPerson, refusals: Int) -> String {
        // A name without Latin letters leaves nothing to repair.
        let sources = [person.username, person.displayName, String(person.email?.prefix { $0 != "@" } ?? "")]
        let repaired = sources.map { RepairedName.username($0, role: person.role) }
        let name = person.username == "user" ? "user" : repaired.first { $0 != "user" } ?? "user"
        return self.claims.claimNext(key: person.key, refusals: refusals, fold: FoldedName.username) {
            RepairedName.username(name, number: $0)
        }
    }

    /// - Returns: the candidate with another name, if the cluster refused this one.
    private mutating func accept(_ item: Response.Item, for candidate: Candidate) throws -> Candidate? {
        let person = candidate.person
        guard item.status == "created" || item.status == "exists", let id = item.id.flatMap({ UserID($0) }) else {
            let refusals = candidate.refusals + 1
            guard refusals < NameClaims.attemptsMax else {
                throw ImportFailure("cannot create an account for \(person.key): \(item.detail ?? item.status)")
            }
            return Candidate(
                person: person, username: self.nextName(for: person, refusals: refusals), refusals: refusals)
        }
        let username = item.username ?? candidate.username
        self.accounts[person.key] = ImportedPerson(
            id: id, username: username, isActive: item.active != false && !person.isDeactivated)
        self.slackIDs += person.slackIDs.map { .init(text: $0, id: id.description, isNew: item.status == "created") }
        guard !person.isUnlisted else {
            // That a list lacks somebody does not say that they have left.
            if item.status == "created" { self.changes.change("unknown_user_added", naming: username) }
            return nil
        }
        if let loss = item.loss {
            // An earlier release gave an invited person an active account, which they may have begun to use.
            self.losses.append((person, loss == "due" && !person.isOnlyInvited))
            if person.isDeactivated { self.leavers.insert(id) }
        }
        if item.mapped != true, FoldedName.username(username) != FoldedName.username(person.username) {
            let old = RepairedName.line(person.username.prefix(bytes: 256))
            self.changes.change("user_renamed", naming: "\(old) (\(person.key)) is \(username)")
        }
        if item.status == "created", person.hasUnverifiedEmail, !self.trustsEmails {
            self.changes.change("email_not_verified", naming: username)
        }
        if self.mappedByEmail.contains(person.key) {
            self.changes.change("user_mapped", naming: "\(person.key) is \(username)")
        }
        if item.status == "created", person.isOnlyInvited { self.changes.change("user_only_invited", naming: username) }
        if item.status == "exists", item.active == false, !person.isDeactivated, !person.isBot {
            self.changes.change("user_not_reactivated", naming: username)
        }
        if item.status == "created", let shown = RepairedName.shown(person.displayName),
            PersonName.words(shown) != PersonName.words(person.displayName)
        {
            self.changes.change(
                "name_shortened", naming: "\(username): \(RepairedName.line(person.displayName.prefix(bytes: 256)))")
        }
        if item.email_taken == true, item.status == "created" { self.changes.change("email_taken", naming: username) }
        return nil
    }

    private func body(_ batch: ArraySlice<Candidate>, isDryRun: Bool, appliesLosses: Bool) -> [UInt8] {
        JSONWriter.object { writer in
            writer.field("dry_run", isDryRun)
            if appliesLosses { writer.field("apply_losses", true) }
            writer.objects("users", batch) { writer, candidate in
                let person = candidate.person
                writer.field("key", self.keys.person(person.key))
                writer.field("username", candidate.username)
                writer.field(
                    "display_name",
                    RepairedName.shown(person.displayName) ?? RepairedName.shown(person.username) ?? candidate.username)
                if let account = self.mapped[person.key] { writer.field("user_id", account) }
                writer.field("role", person.role.name)
                writer.field("deactivated", person.isDeactivated)
                writer.field("bot", person.isBot)
                if let email = person.email, TextRule.emailAddress.complaint(about: email) == nil {
                    writer.field("email", email)
                    writer.field("email_verified", person.isEmailVerified || self.trustsEmails)
                }
                if let title = person.title.map({ RepairedName.line($0.prefix(bytes: FormLimits.titleBytesMax)) }) {
                    writer.field("title", title)
                }
                if let zone = person.timeZone, zone.utf8.count <= 64 { writer.field("time_zone", zone) }
            }
        }
    }
}
