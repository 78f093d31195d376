import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// Finds the people and channels that a search names. What the viewer may not know of is treated as missing.
struct SearchNames {
    /// Accounts that one lookup considers.
    private static let candidatesMax = 200
    /// People whose mention can stand for one word.
    private static let aliasesMax = 16
    /// A longer query is pasted text, which has usernames in its mentions.
    private static let aliasedTermsMax = 8

    let actions: ChatActions
    let viewer: Principal
    let consistency: Consistency
    /// The query's words that turned out to be the rest of a name.
    private(set) var usedWords: [String] = []

    init(_ actions: ChatActions, viewer: Principal, _ consistency: Consistency) {
        self.actions = actions
        self.viewer = viewer
        self.consistency = consistency
    }

    // MARK: People

    /// - Returns: nil if a query parameter names nobody.
    /// - Throws: the 422 of a typed filter that names nobody, or several people.
    mutating func person(_ subject: SearchFilter.Subject, of filter: SearchFilter) async throws -> UserID? {
        if let id = UserID(subject.name) { return id }
        if subject.name.lowercased() == "me" { return self.viewer.user }
        let owner = try await self.owner(ofUsername: subject.name)
        if filter.typed == nil { return owner }
        let tagged: UserID? = subject.sigil == "@" ? owner : nil
        for count in (0...subject.following.count).reversed() {
            if count == 0, let owner { return owner }
            let name = subject.name(with: count)
            var (bearers, isComplete) = try await self.accounts(namedLike: name)
            if bearers.isEmpty { (bearers, isComplete) = try await self.accounts(namedLike: name, inAnySpelling: true) }
            // Slack writes `@Ada Lindqvist`, whose first word is often that person's username too.
            if let tagged, bearers.contains(where: { $0.id == tagged }) {
                self.usedWords += subject.following.prefix(count)
                return tagged
            }
            let exact = bearers.filter {
                Self.contains(name, $0.displayName)
                    || Self.contains(Self.spelledOut(name), Self.spelledOut($0.displayName))
            }
            // "Ada Lindqvist" means "Ada Lindqvist (Sales)" unless it is someone's whole name.
            let found = exact.isEmpty && tagged == nil ? bearers : exact
            guard let first = found.first else { continue }
            guard found.count == 1, isComplete else {
                var filter = filter
                filter.typed = ([filter.typed ?? ""] + subject.following.prefix(count)).joined(separator: " ")
                throw filter.problem { .ambiguousFilter($0, usernames: found.prefix(5).map(\.username)) }
            }
            self.usedWords += subject.following.prefix(count)
            return first.id
        }
        if case .from = filter.condition { throw filter.problem(Violation.unknownAuthor) }
        throw filter.problem { .unknownInFilter($0, "user") }
    }

    private func owner(ofUsername text: String) async throws -> UserID? {
        let name = UniqueName(kind: .user, name: FoldedName.username(text))
        var owner = self.actions.chat.directory.accounts.account(mentionedAs: name.name)?.id
        if owner == nil, name.name.utf8.count <= FormLimits.displayNameBytesMax,
            case .user(let id) = try await self.actions.chat.answerOrUseCopy(
                GetNameOwner(name), consistency: self.consistency)
        {
            owner = id
        }
        guard let owner else { return nil }
        if try await SharedPeople(self.actions.chat).known(of: [owner], to: self.viewer).contains(owner) {
            return owner
        }
        // A guest also knows those who wrote in its channels and have left.
        let written = SearchRequest(terms: [], channels: [], author: owner, limit: 1)
        let found = try await self.actions.searchPage(
            written, from: SearchCursor(), paging: .full, viewer: self.viewer, self.consistency)
        return found.hits.isEmpty ? nil : owner
    }

    /// Those whose display name has these whole words.
    ///
    /// The directory finds beginnings of words, so in a large workspace the Lindas can crowd out a Li.
    ///
    /// - Parameter inAnySpelling: whether Müller and Mueller are the same.
    private func accounts(namedLike name: String, inAnySpelling: Bool = false) async throws
        -> (found: [AccountRecord], isComplete: Bool)
    {
        guard name.utf8.count <= FormLimits.displayNameBytesMax else { return ([], true) }
        let query = FindAccounts(prefix: name, after: "", limit: UInt32(Self.candidatesMax), includesDeactivated: true)
        let marks = Self.marks(name)
        // Each node has the directory, so names are found while its leader is away.
        let candidates = try await self.actions.answer(query, .local)
        let found = candidates.filter {
            !marks.ranges(in: $0.displayName).isEmpty
                || inAnySpelling && Self.contains(Self.spelledOut($0.displayName), Self.spelledOut(name))
        }
        let known = try await SharedPeople(self.actions.chat).known(of: found.map(\.id), to: self.viewer)
        return (found.filter { known.contains($0.id) }, candidates.count < Self.candidatesMax)
    }

    private static func spelledOut(_ text: String) -> String { UmlautSpelling.spelledOut(text) ?? text }

    private static func marks(_ words: String) -> SearchMarks {
        SearchMarks([SearchTerm(words: .phrase(words), isExcluded: false)])
    }

    private static func contains(_ text: String, _ words: String) -> Bool {
        !Self.marks(words).ranges(in: text).isEmpty
    }

    /// For each term, the people whose display name has it. If too many have a word, a neighbouring word narrows them.
    ///
    /// - Returns: also the words that too many people still share, so that mentions of them are missed.
    func aliases(of terms: [SearchTerm], inAnySpelling: Bool) async throws -> (
        people: [[UserID]], commonNames: [String]
    ) {
        guard terms.count <= Self.aliasedTermsMax else { return (terms.map { _ in [] }, []) }
        var aliases: [[UserID]] = []
        var commonNames: [String] = []
        for (index, term) in terms.enumerated() {
            let isLoose: Bool = inAnySpelling && term.asPart.isPart
            let (bearers, isComplete) = try await self.accounts(namedLike: term.words.text, inAnySpelling: isLoose)
            var found: [AccountRecord] = []
            if bearers.count > Self.aliasesMax || !isComplete {
                for first in [index - 1, index] where terms.indices.contains(first) && first + 1 < terms.count {
                    let name = "\(terms[first].words.text) \(terms[first + 1].words.text)"
                    found += try await self.accounts(namedLike: name, inAnySpelling: isLoose).found
                }
                if found.isEmpty ? !bearers.isEmpty : Set(found.map(\.id)).count > Self.aliasesMax {
                    commonNames.append(term.words.text)
                }
            }
            if bearers.count <= Self.aliasesMax { found += bearers }
            var seen: Set<UserID> = []
            aliases.append(Array(found.map(\.id).filter { seen.insert($0).inserted }.prefix(Self.aliasesMax)))
        }
        return (aliases, commonNames)
    }

    // MARK: Channels

    /// A channel, or with `@` the conversation with these people.
    ///
    /// - Returns: nil if a query parameter names none.
    /// - Throws: the 422 of a typed filter that names none.
    mutating func place(_ subject: SearchFilter.Subject, of filter: SearchFilter) async throws -> ChannelID? {
        if filter.typed == nil { return try await self.actions.channel(named: subject.name, self.consistency) }
        if let id = ChannelID(subject.name) { return id }
        if subject.sigil == "@" { return try await self.conversation(subject, of: filter) }
        for count in 0...subject.following.count {
            let name = subject.name(with: count)
            guard name.utf8.count <= FormLimits.displayNameBytesMax,
                let channel = try await self.actions.channel(named: name, self.consistency),
                try await self.mayExist(channel)
            else { continue }
            self.usedWords += subject.following.prefix(count)
            return channel
        }
        throw filter.problem { .unknownInFilter($0, "channel") }
    }

    private mutating func conversation(_ subject: SearchFilter.Subject, of filter: SearchFilter) async throws
        -> ChannelID
    {
        let names = subject.name.split(separator: ",").map {
            SearchFilter.Subject($0.hasPrefix("@") ? "\($0)" : "@\($0)")
        }
        guard names.count < FormLimits.directPeopleMax else {
            throw filter.problem { .unknownInFilter($0, "conversation") }
        }
        var people = [self.viewer.user]
        for name in names.count == 1 ? [subject] : names {
            if let person = try await self.person(name, of: filter) { people.append(person) }
        }
        // If they have never talked, nothing is found, which is the truth.
        return ChannelID.direct(of: people)
    }

    /// A stopped shard cannot say whether the viewer may see its channel. The search then reports that it is missing.
    private func mayExist(_ channel: ChannelID) async throws -> Bool {
        do {
            _ = try await self.actions.channel(channel, viewer: self.viewer, self.consistency)
            return true
        } catch let problem as Problem where problem.code == .notFound {
            return false
        } catch let error as ServiceError where error.isShardUnavailable {
            return true
        }
    }
}
