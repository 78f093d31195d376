import ChatModel
import Markdown

extension HookPost {
    /// The post as messages that each fit the limits on bytes, links and formatting. None for a blank text.
    ///
    /// A code block or a table that is split is opened again in the next message. Only the first one has the `call`.
    package func pieces(max: Int = .max) -> [HookPost] {
        var splitter = TextSplitter(self.text, layout: self.layout)
        var pieces: [HookPost] = []
        while pieces.count < max, let (text, layout) = splitter.next() {
            var piece = self
            piece.text = text
            piece.layout = layout
            piece.continuations = []
            if !pieces.isEmpty { piece.call = nil }
            pieces.append(piece)
        }
        guard pieces.count > 1, !self.mentioned.isEmpty else { return pieces }
        return pieces.map { piece in
            var piece = piece
            let words = Set(
                piece.text.utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false).dropFirst()
                    .flatMap { rest in
                        (0...min(rest.count, 64)).map { Array(rest.prefix($0)) }
                    })
            piece.mentioned = self.mentioned.filter { words.contains(Array($0.utf8)) }
            return piece
        }
    }
}

/// Splits Markdown between cards, lines or words. Positions are in UTF-16 code units, as in entities and layouts.
private struct TextSplitter {
    private let units: [UInt16]
    private var layout: ArraySlice<LayoutPart>
    private var start = 0
    /// The opening fence or the table header that the next piece begins with.
    private var reopening: [UInt16] = []

    /// Leaves room for a closing fence and one of `HookPost`'s notes.
    private static let bytesMax = MessageContent.textBytesMax - 128
    /// Read beyond a piece, to find the link or the code span that its end would fall into.
    private static let lookAhead = 4_096
    /// Longer table headers and fences are not repeated.
    private static let reopeningMax = 1_024
    private static let fenceMax = 64
    private static let newline = UInt16(UInt8(ascii: "\n"))
    private static let space = UInt16(UInt8(ascii: " "))

    init(_ text: String, layout: [LayoutPart]) {
        var text = text[...]
        while text.last?.isWhitespace == true { text.removeLast() }
        self.units = Array(text.utf16)
        self.layout = layout[...]
    }

    mutating func next() -> (String, [LayoutPart])? {
        while self.start < self.units.count {
            let piece = self.piece()
            if piece.0.contains(where: { !$0.isWhitespace }) { return piece }
        }
        return nil
    }

    private mutating func piece() -> (String, [LayoutPart]) {
        let origin = self.reopening.count
        let window = self.reopening + self.units[self.start...].prefix(MessageContent.textBytesMax + Self.lookAhead)
        let entities = Self.entities(window[...])
        var limit = min(
            Self.formattingEnd(window, entities) ?? .max, self.layoutEnd.map { $0 - self.start + origin } ?? .max)
        if Self.end(of: window, bytes: MessageContent.textBytesMax) < window.count || limit < window.count {
            limit = min(limit, Self.end(of: window, bytes: Self.bytesMax))
        }
        let cut = limit < window.count ? self.cut(window, entities, before: max(limit, origin + 2)) : window.count
        let range = self.start..<(self.start + cut - origin)
        let layout = self.layout.prefix { $0.offset < range.upperBound }
        self.layout =
            (layout.filter { $0.offset + $0.length > range.upperBound } + self.layout[layout.endIndex...])[...]
        self.start = range.upperBound
        if self.start < self.units.count, [Self.newline, Self.space].contains(self.units[self.start]) {
            self.start += 1
        }
        let closing = self.reopen(window, entities, at: cut)
        var parts = layout.compactMap { $0.clipped(to: range, origin: origin) }
        // The repeated beginning and the added fence belong to the parts that the split runs through.
        for index in parts.indices {
            if parts[index].offset + parts[index].length == cut { parts[index].length += closing.count }
            if parts[index].offset == origin {
                parts[index].offset = 0
                parts[index].length += origin
            }
        }
        var text = String(decoding: window[..<cut] + closing, as: UTF16.self)
        while text.last?.isWhitespace == true { text.removeLast() }
        return (text, parts)
    }

    // MARK: Limits

    private static func entities(_ units: ArraySlice<UInt16>) -> [TextEntity] {
        MessageParser.parse(String(decoding: units, as: UTF16.self), mentions: [], broadcast: nil).entities
    }

    /// How many units fit into so many bytes of UTF-8.
    private static func end(of units: [UInt16], bytes max: Int) -> Int {
        var bytes = 0
        return units.prefix { unit in
            bytes += unit < 0x80 ? 1 : unit < 0x800 || UTF16.isSurrogate(unit) ? 2 : 3
            return bytes <= max
        }.count
    }

    /// Where the first part begins that one layout has no room for.
    private var layoutEnd: Int? { self.layout.dropFirst(HookPost.layoutPartsMax).first?.offset }

    /// Where the parser stops formatting, so that a reader would see the marks.
    private static func formattingEnd(_ window: [UInt16], _ entities: [TextEntity]) -> Int? {
        var groups: [Int: [TextEntity]] = [:]
        for entity in entities {
            if let group = Self.group(entity) { groups[group, default: []].append(entity) }
        }
        return groups.compactMap { group, members -> Int? in
            // One shape is left for the note, and a table row needs room for two lines.
            let max = group == 0 ? MessageParser.eachMax : MessageParser.shapesMax - 2
            guard members.count >= max else { return nil }
            if members.count > max { return members[max].offset }
            let end = members[max - 1].end
            return Self.entities(window[end...]).first { Self.group($0) == group }.map { end + $0.offset }
        }.min()
    }

    /// The kinds that the parser counts together.
    private static func group(_ entity: TextEntity) -> Int? {
        switch entity.kind {
        case .link: 0
        case .bold, .italic, .strike, .code, .pre, .quote, .heading, .listItem, .task, .rule: 1
        case .tableRow, .tableDelimiter: 2
        case .escape: 3
        case .mention, .group, .broadcast, .channel, .emoji, .messageLink: nil
        }
    }

    // MARK: Splitting

    /// The best place in the second half of what fits.
    private func cut(_ window: [UInt16], _ entities: [TextEntity], before limit: Int) -> Int {
        guard limit < window.count else { return window.count }
        let origin = self.reopening.count
        let allowed = (origin + (limit - origin + 1) / 2)...limit
        let cards = self.layout.prefix(HookPost.layoutPartsMax + 1).filter { $0.kind == .card }
        if let card = cards.map({ $0.offset - self.start + origin - 1 }).last(where: allowed.contains) { return card }
        if let line = window[allowed].lastIndex(of: Self.newline) { return line }
        let cut =
            window[allowed].lastIndex(of: Self.space) ?? (UTF16.isTrailSurrogate(window[limit]) ? limit - 1 : limit)
        return entities.first { allowed.contains($0.offset) && $0.offset < cut && $0.end > cut }?.offset ?? cut
    }

    /// Notes how the next piece begins.
    ///
    /// - Returns: what ends this piece.
    private mutating func reopen(_ window: [UInt16], _ entities: [TextEntity], at cut: Int) -> [UInt16] {
        self.reopening = []
        guard self.start < self.units.count else { return [] }
        var header: Range<Int>?
        for (index, entity) in entities.enumerated() where entity.offset <= cut + 1 {
            switch entity.kind {
            case .pre where entity.offset < cut && entity.end > cut:
                let opening = Array(window[entity.offset..<min(entity.offset + entity.opening, cut)])
                let fence = Array(opening.prefix { $0 == opening[0] })
                guard (3...Self.fenceMax).contains(fence.count), opening.count <= Self.reopeningMax else { return [] }
                if cut == entity.end - entity.closing {
                    // Only the closing fence is left.
                    self.start = min(self.start + entity.closing - 1, self.units.count)
                } else {
                    self.reopening = opening.last == Self.newline ? opening : opening + [Self.newline]
                }
                return [Self.newline] + fence
            case .tableDelimiter where entity.end <= cut:
                let row = entities[..<index].last { if case .tableRow = $0.kind { true } else { false } }
                header = row.map { $0.offset..<entity.end }
            case .tableRow where entity.offset == cut + 1:
                let isHeader = entities[index...].contains {
                    if case .tableDelimiter = $0.kind { $0.offset == entity.end + 1 } else { false }
                }
                if let header, !isHeader, header.count <= Self.reopeningMax {
                    self.reopening = window[header] + [Self.newline]
                }
            default: break
            }
        }
        return []
    }
}
