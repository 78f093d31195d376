import ChatModel
import Markdown

/// One filter of a search, with its names and dates still unresolved.
package struct SearchFilter: Hashable, Sendable {
    /// What stands before the colon.
    package enum Name: String, CaseIterable, Sendable {
        case from, to, with, mentions, `in`, has, `is`, before, after, on, during
    }

    /// A person or a channel.
    package struct Subject: Hashable, Sendable {
        package var sigil: Character?
        /// An id, `me`, or a name.
        package var name: String
        /// The plain words after it, which may be the rest of the name.
        package var following: [String] = []

        package init(_ text: String) {
            self.sigil = text.hasPrefix("@") || text.hasPrefix("#") ? text.first : nil
            self.name = self.sigil == nil ? text : String(text.dropFirst())
        }

        /// The name with this many of the following words.
        package func name(with count: Int) -> String {
            ([self.name] + self.following.prefix(count)).joined(separator: " ")
        }
    }

    package enum Condition: Hashable, Sendable {
        case from(Subject)
        case to(Subject)
        case with(Subject)
        case mentions(Subject)
        case place(Subject)
        /// One of `SearchFeature`.
        case feature(UInt8)
        /// An emoji, or its name without colons.
        case reaction(String)
        /// Any of these values of `FileType`.
        case type([String])
        case direct
        case saved
        /// By a bot or a webhook.
        case bot
        case before(SearchTime)
        case after(SearchTime)
        case during(SearchTime)
    }

    package var condition: Condition
    package var isExcluded: Bool
    /// As it stands in the query. Nil for a query parameter, where an unknown name finds nothing and is no error.
    package var typed: String?

    package init(_ condition: Condition, isExcluded: Bool = false, typed: String? = nil) {
        self.condition = condition
        self.isExcluded = isExcluded
        self.typed = typed
    }

    /// The values of `has:`.
    package static let features: KeyValuePairs<String, UInt8> = [
        "link": SearchFeature.link, "file": SearchFeature.file, "image": SearchFeature.image, "pin": SearchFeature.pin,
        "reaction": SearchFeature.reaction,
    ]

    package static func feature(_ name: String) -> UInt8? { Self.features.first { $0.key == name }?.value }

    /// A name needs its colons, so that a mistyped `has:lnik` remains an error.
    private static func emoji(_ value: String) -> String? {
        guard let name = EmojiRule.normal(value), EmojiRule.isAddable(name) else { return nil }
        let isCharacter: Bool = name.unicodeScalars.contains { scalar in
            scalar == "\u{20E3}" || (!scalar.isASCII && scalar.properties.isEmoji)
        }
        return isCharacter || name != value ? name : nil
    }

    /// The 422 that names this filter.
    package func problem(_ violation: (_ typed: String) -> Violation) -> Problem {
        Self.problem(self.typed ?? "", violation)
    }

    static func problem(_ typed: String, _ violation: (_ typed: String) -> Violation) -> Problem {
        Problem([FieldError(field: "q", violation(typed), filter: typed)])
    }
}

extension SearchFilter {
    /// Words that a name or a date may have after its first.
    static let followingMax = 4

    /// - Returns: nil unless the piece is a `type:` filter.
    init?(type piece: SearchScanner.Piece, isForFiles: Bool) throws(Problem) {
        guard piece.name == "type" else { return nil }
        let types = FileType.named(String(piece.text.dropFirst("type:".count)))
        guard isForFiles || types?.allSatisfy(FileType.isWellKnown) == true else { return nil }
        guard let types else {
            let allowed = FileType.kinds.joined(separator: ", ") + " or an extension such as pdf"
            throw Self.problem(piece.typed) { .filterValue($0, allowed: allowed) }
        }
        self.init(.type(types), isExcluded: piece.isExcluded, typed: piece.typed)
    }

    /// - Parameter following: the plain words after it. Those that belong to a date are removed.
    init(_ name: Name, _ piece: SearchScanner.Piece, following: inout [String]) throws(Problem) {
        var typed = piece.typed
        var subject = Subject(piece.text)
        guard !subject.name.isEmpty else { throw Self.problem(typed, Violation.unfinishedFilter) }
        subject.following = following
        let value = piece.text.lowercased()
        let condition: Condition
        switch name {
        case .from: condition = .from(subject)
        case .to: condition = subject.sigil == "#" ? .place(subject) : .to(subject)
        case .with: condition = .with(subject)
        case .mentions: condition = .mentions(subject)
        case .in: condition = .place(subject)
        case .has:
            if let feature = Self.feature(value) {
                condition = .feature(feature)
            } else if let emoji = Self.emoji(value) {
                condition = .reaction(emoji)
            } else {
                throw Self.problem(typed) { .filterValue($0, allowed: "link, file, image, pin, reaction or :emoji:") }
            }
        case .is:
            switch value {
            case "thread": condition = .feature(SearchFeature.thread)
            case "pinned": condition = .feature(SearchFeature.pin)
            case "dm": condition = .direct
            case "bot": condition = .bot
            case "saved": condition = .saved
            default: throw Self.problem(typed) { .filterValue($0, allowed: "thread, dm, saved, pinned or bot") }
            }
        case .before, .after, .on, .during:
            let readings = (0...following.count).reversed().lazy.compactMap { [subject] count in
                SearchTime(words: subject.name(with: count)).map { (time: $0, count: count) }
            }
            guard subject.sigil == nil, let (time, count) = readings.first else {
                throw Self.problem(typed, Violation.filterDate)
            }
            typed = ([typed] + following.prefix(count)).joined(separator: " ")
            following.removeFirst(count)
            condition = name == .before ? .before(time) : name == .after ? .after(time) : .during(time)
        }
        self.init(condition, isExcluded: piece.isExcluded, typed: typed)
        switch condition {
        case .to where piece.isExcluded, .during where piece.isExcluded:
            throw self.problem(Violation.filterNotExcludable)
        default: break
        }
    }
}
