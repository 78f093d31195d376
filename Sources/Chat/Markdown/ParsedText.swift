import ChatModel

/// A part of a message's text that means something by itself: what it is, and where.
///
/// Entities nest or are disjoint, they never cross, and no two stand at the same place with the same length.
package struct TextEntity: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        case bold
        case italic
        case strike
        /// Between one or two backticks, within a line.
        case code
        /// Between three backticks or more, over many lines; with the language that its first line names.
        case pre(language: String?)
        /// One line; lines that follow each other belong together.
        case quote
        /// 1 to 6.
        case heading(level: Int)
        /// One line; a number for what is counted. `depth` is the number of items that it is nested in.
        case listItem(number: Int?, depth: Int)
        /// `[ ] ` or `[x] ` at the start of a list item.
        case task(isChecked: Bool)
        /// A line such as `---`.
        case rule
        /// One line of a table, with the contents of its cells.
        case tableRow(cells: [TextPlace])
        /// The line below a table's header.
        case tableDelimiter(columns: [ColumnAlignment?])
        /// A backslash, which is hidden, and the character after it.
        case escape
        /// Of `http`, `https` or `mailto` only, at most 2,048 bytes.
        case link(url: String)
        case mention(UserID)
        case group(UserGroupID)
        /// `channel`, `all` or `here`, without the sign.
        case broadcast(name: String)
        case channel(ChannelID)
        /// Without the colons, as it is written.
        case emoji(name: String)
        case messageLink(MessageID)
    }

    package let kind: Kind
    /// In UTF-16 units, as browsers count; so are all lengths.
    package let offset: Int
    /// With its marks.
    package let length: Int
    /// The length of the marks that it begins with: a reader is not shown them.
    package let opening: Int
    /// Of those that it ends with.
    package let closing: Int

    init(_ kind: Kind, offset: Int, length: Int, opening: Int = 0, closing: Int = 0) {
        self.kind = kind
        self.offset = offset
        self.length = length
        self.opening = opening
        self.closing = closing
    }

    package var end: Int { self.offset + self.length }
}

/// What a client needs not find in a message's text by itself.
///
/// Only names that were resolved when the message was sent are mentions. The text itself stays as it was written:
/// nothing of it is rendered here.
package struct ParsedText: Hashable, Sendable {
    /// By offset, the longer first.
    package let entities: [TextEntity]
    /// Whom the text names, each once.
    package let mentions: [UserID]
    package let broadcast: Broadcast?
    /// Where its links lead, each once, in their order.
    package let links: [String]
    /// Names of its emoji, each once, in their order.
    package let emoji: [String]
}

/// Makes the parsed form of a message. Pure; time and memory are linear in the length of the text.
package enum MessageParser {
    /// Of mentions, broadcasts, links, references to channels and to messages, and emoji: so many of each. What is beyond
    /// is plain text.
    package static let eachMax = 50
    /// Of all that only shapes a text: bold to rules. Table lines and escapes have as many each.
    package static let shapesMax = 500

    package static func parse(_ content: MessageContent) -> ParsedText {
        Self.parse(content.text, mentions: content.mentions, broadcast: content.broadcast)
    }

    /// - Parameter mentions: the names of the text that were resolved.
    package static func parse(_ text: String, mentions: [Mention], broadcast: Broadcast?) -> ParsedText {
        let users = Self.users(mentions)
        let channels = Self.channels(mentions)
        guard !channels.isEmpty || MarkdownText.mayHaveMarks(text) else {
            return ParsedText(entities: [], mentions: users, broadcast: broadcast, links: [], emoji: [])
        }
        var scanner = MarkdownScanner(text, channels: channels)
        scanner.scan()
        Self.resolve(mentions, broadcast, in: &scanner)
        var entities = scanner.entities
        entities.sort { ($0.offset, $1.length) < ($1.offset, $0.length) }
        var links: [String] = []
        // By bytes: strings are compared in their canonical form, which takes quadratic time to make.
        var known: Set<[UInt8]> = []
        var emoji: [String] = []
        for entity in entities {
            switch entity.kind {
            case .link(let url): if known.insert(Array(url.utf8)).inserted { links.append(url) }
            case .emoji(let name): if !emoji.contains(name) { emoji.append(name) }
            case .task, .rule, .tableRow, .tableDelimiter, .escape: break
            case .bold, .italic, .strike, .code, .pre, .quote, .heading, .listItem, .mention, .group, .broadcast,
                .channel,
                .messageLink:
                break
            }
        }
        return ParsedText(entities: entities, mentions: users, broadcast: broadcast, links: links, emoji: emoji)
    }

    private static func users(_ mentions: [Mention]) -> [UserID] {
        guard !mentions.isEmpty else { return [] }
        var seen: Set<UserID> = []
        return mentions.filter { $0.isOfUser && seen.insert($0.user).inserted }.map(\.user)
    }

    private static func channels(_ mentions: [Mention]) -> [String: ChannelID] {
        guard !mentions.isEmpty else { return [:] }
        let named = mentions.compactMap { mention in mention.channel.map { (String(mention.name.dropFirst()), $0) } }
        return Dictionary(named, uniquingKeysWith: { first, _ in first })
    }

    /// Words that name nobody, or whom the sender may not address, stay plain text.
    private static func resolve(_ mentions: [Mention], _ broadcast: Broadcast?, in scanner: inout MarkdownScanner) {
        guard !scanner.words.isEmpty, !mentions.isEmpty || broadcast != nil else { return }
        let named = Dictionary(mentions.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })
        for word in scanner.words {
            guard let (kind, name) = Self.meaning(of: word, named, broadcast) else { continue }
            // Names are ASCII: a unit for each byte, and one for the sign.
            scanner.add(TextEntity(kind, offset: word.offset, length: name.utf8.count + 1))
        }
    }

    private static func meaning(
        of word: MentionWord, _ named: [String: Mention], _ broadcast: Broadcast?
    ) -> (kind: TextEntity.Kind, name: String)? {
        for name in word.candidates {
            if let user = named[name]?.user { return (.mention(user), name) }
            if let group = named["@" + name]?.group { return (.group(group), name) }
            if let everybody = word.everybody(as: name) {
                let isMeant = broadcast != nil && (everybody == .channel) == (broadcast == .channel)
                return isMeant ? (.broadcast(name: name), name) : nil
            }
        }
        return nil
    }
}
