import ChatModel

/// Reads a text as Markdown, once from its beginning to its end.
///
///     text ─► code ─► lines ─► quotes, headings, list items, rules, tables ─► tokens ─► emphasis
///
/// Code is found first: nothing within means anything. A line ends at a line break outside of code. Within a line,
/// tokens are taken from the left, and when it has ended, runs of `*`, `_` and `~` are paired. Nothing is ever read
/// again from an earlier place but for a bounded number of times, so the time is linear; `steps` shows it.
///
/// Words that may name people are found here and nowhere else, whether or not anybody has the name.
struct MarkdownScanner {
    /// The text. The pipes of a table's row are replaced by spaces when the row is read.
    var bytes: [UInt8]
    let code: [MarkdownCode]
    private(set) var nextCode = 0
    let hasPipes: Bool
    /// The byte that is read next, and the UTF-16 units before it.
    private(set) var place = 0
    private(set) var unit = 0
    /// Bytes and tokens looked at: the measure of time.
    var steps: Int

    /// In no order.
    private(set) var entities: [TextEntity] = []
    var words: [MentionWord] = []
    var channelWords: [ChannelWord] = []
    /// The names of channels that were resolved, as they are written.
    let channels: [String: ChannelID]
    private var counts = Array(repeating: 0, count: TextEntity.Kind.Limit.allCases.count)

    // Of blocks with several lines.
    var list = MarkdownList()
    var table: MarkdownTable?
    var cellCount = 0

    // Of the line that is being read.
    var backslashes: BackslashRun?
    var blocks: [MarkdownBlock] = []
    var runs: [EmphasisRun] = []
    var brackets: [MarkdownBracket] = []
    /// Runs of `_` that may have been opened.
    var openUnderscores = 0
    /// Where the latest of them ended.
    var underscoresEnd = -1
    /// Where the latest name of a person ended.
    var nameEnd = -1
    /// Where the latest `@` behind a `/` stood.
    var signPlace = -1

    init(_ text: String, channels: [String: ChannelID] = [:]) {
        self.channels = channels
        self.bytes = Array(text.utf8)
        self.hasPipes = text.utf8.contains(UInt8(ascii: "|"))
        self.steps = 0
        self.code = MarkdownCode.spans(self.bytes, steps: &self.steps)
    }

    mutating func scan() {
        while self.place < self.bytes.count {
            self.line()
            // The line break.
            if self.place < self.bytes.count { self.advance(ascii: 1) }
        }
    }

    private mutating func line() {
        self.openBlocks()
        self.inline(upTo: self.bytes.count)
        for block in self.blocks {
            self.add(block.kind, from: block.offset, opening: block.opening)
        }
        self.blocks.removeAll(keepingCapacity: true)
    }

    /// Reads to the end of the line, or of a table's cell.
    mutating func inline(upTo end: Int) {
        self.runs.removeAll(keepingCapacity: true)
        self.brackets.removeAll(keepingCapacity: true)
        self.openUnderscores = 0
        while self.place < end, self.bytes[self.place] != UInt8(ascii: "\n") {
            self.token()
        }
        self.pairEmphasis()
    }

    private mutating func token() {
        self.steps += 1
        switch self.bytes[self.place] {
        case UInt8(ascii: "\\"): self.escape()
        case UInt8(ascii: "`"): if !self.codeSpan() { self.advance(ascii: 1) }
        case UInt8(ascii: "~"): if !self.codeSpan() { self.emphasis() }
        case UInt8(ascii: "*"), UInt8(ascii: "_"): self.emphasis()
        case UInt8(ascii: "["): self.openBracket()
        case UInt8(ascii: "]"): self.closeBracket()
        case UInt8(ascii: "<"): self.angle()
        case UInt8(ascii: "@"): self.name()
        case UInt8(ascii: "#"): self.channelName()
        case UInt8(ascii: ":"): self.emoji()
        case UInt8(ascii: "h"), UInt8(ascii: "H"), UInt8(ascii: "m"), UInt8(ascii: "M"), UInt8(ascii: "w"),
            UInt8(ascii: "W"):
            self.bareLink()
        default: self.advance()
        }
    }

    /// - Returns: false where no code begins.
    private mutating func codeSpan() -> Bool {
        while self.nextCode < self.code.count, self.code[self.nextCode].range.lowerBound < self.place {
            self.nextCode += 1
        }
        guard self.nextCode < self.code.count, self.code[self.nextCode].range.lowerBound == self.place else {
            return false
        }
        let span = self.code[self.nextCode]
        self.nextCode += 1
        let language = span.language.map { String(decoding: self.bytes[$0], as: UTF8.self) }
        let start = self.unit
        self.advance(to: span.range.upperBound)
        self.add(
            span.isBlock ? .pre(language: language) : .code, from: start, opening: span.opening,
            closing: span.closing)
        return true
    }

    // MARK: Moving

    /// Zero beyond the end.
    func byte(after distance: Int) -> UInt8 {
        let place = self.place + distance
        return place < self.bytes.count ? self.bytes[place] : 0
    }

    mutating func advance() {
        self.unit += MarkdownText.units(self.bytes[self.place])
        self.place += 1
    }

    /// Over bytes that are ASCII for sure.
    mutating func advance(ascii count: Int) {
        self.unit += count
        self.place += count
    }

    mutating func advance(to end: Int) {
        self.steps += end - self.place
        while self.place < end { self.advance() }
    }

    // MARK: Entities

    /// An entity that ends here, unless there are too many of its kind.
    ///
    /// - Returns: whether it was taken.
    @discardableResult
    mutating func add(_ kind: TextEntity.Kind, from start: Int, opening: Int = 0, closing: Int = 0) -> Bool {
        self.add(TextEntity(kind, offset: start, length: self.unit - start, opening: opening, closing: closing))
    }

    @discardableResult
    mutating func add(_ entity: TextEntity) -> Bool {
        let limit = entity.kind.limit
        guard self.count(limit) < limit.max else { return false }
        self.counts[limit.rawValue] += 1
        self.entities.append(entity)
        return true
    }

    func count(_ limit: TextEntity.Kind.Limit) -> Int { self.counts[limit.rawValue] }

    /// A link's text holds no links.
    mutating func removeLinks(since count: Int) {
        let before = self.entities.count
        self.steps += before - count
        let inner = self.entities[count...].filter { $0.kind.limit != .links }
        self.entities.removeLast(before - count)
        self.entities += inner
        self.counts[TextEntity.Kind.Limit.links.rawValue] -= before - self.entities.count
    }
}

extension TextEntity.Kind {
    /// What is counted together.
    enum Limit: Int, CaseIterable, Sendable {
        case shapes
        case tableLines
        case escapes
        case mentions
        case broadcasts
        case links
        case channels
        case messages
        case emoji

        var max: Int {
            switch self {
            case .shapes, .tableLines, .escapes: MessageParser.shapesMax
            case .mentions, .broadcasts, .links, .channels, .messages, .emoji: MessageParser.eachMax
            }
        }
    }

    var limit: Limit {
        switch self {
        case .bold, .italic, .strike, .code, .pre, .quote, .heading, .listItem, .task, .rule: .shapes
        case .tableRow, .tableDelimiter: .tableLines
        case .escape: .escapes
        case .mention, .group: .mentions
        case .broadcast: .broadcasts
        case .link: .links
        case .channel: .channels
        case .messageLink: .messages
        case .emoji: .emoji
        }
    }
}
