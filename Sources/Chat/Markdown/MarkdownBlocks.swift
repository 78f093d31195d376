/// What a line is by its beginning: a quote, a heading, a list item. It lasts to the line's end.
struct MarkdownBlock: Sendable {
    let kind: TextEntity.Kind
    let offset: Int
    /// The length of its marks, with the blanks around them.
    let opening: Int
}

/// The open items of a list. An item is nested in the nearest one that is indented at least two columns less.
struct MarkdownList {
    private var quotes = 0
    private var indents: [Int] = []

    /// - Returns: The new item's depth.
    mutating func addItem(indent: Int, quotes: Int) -> Int {
        self.closeItems(indent: indent, quotes: quotes)
        self.indents.append(indent)
        return self.indents.count - 1
    }

    /// Closes the items that a line with this indentation is not part of.
    mutating func closeItems(indent: Int, quotes: Int) {
        if quotes != self.quotes { self.indents.removeAll() }
        self.quotes = quotes
        while let last = self.indents.last, indent < last + 2 { self.indents.removeLast() }
    }
}

extension MarkdownScanner {
    static let quoteDepthMax = 8
    static let indentationMax = 32

    /// Quotes in quotes, then a heading or a list item. A rule or a line of a table is read to its end.
    mutating func openBlocks() {
        while self.blocks.count < Self.quoteDepthMax {
            let blanks = self.blanks(upTo: 3)
            guard self.byte(after: blanks) == UInt8(ascii: ">") else { break }
            self.open(.quote, blanks + (self.byte(after: blanks + 1) == UInt8(ascii: " ") ? 2 : 1))
        }
        let indent = MarkdownFence.indentation(self.bytes, from: self.place)
        self.steps += indent.end - self.place
        let first = self.byte(after: indent.end - self.place)
        let quotes = self.blocks.count
        if first != 0, first != UInt8(ascii: "\n"), first != UInt8(ascii: "\r") {
            self.list.closeItems(indent: indent.columns, quotes: quotes)
        }
        // A delimiter such as `- | -` is no list item.
        if self.table?.delimiter != nil, self.tableLine() { return }
        if let level = self.headingLevel() {
            self.open(.heading(level: level), level + 1)
        } else if indent.columns <= 3, let length = self.ruleLength(mark: first) {
            self.open(.rule, length)
        } else if let item = self.listItem() {
            let depth = self.list.addItem(indent: indent.columns, quotes: quotes)
            self.open(.listItem(number: item.number, depth: depth), item.opening)
            self.task()
        } else if self.tableLine() {
            return
        }
        self.table = nil
    }

    /// The length of a line that has three or more of `-`, `*` or `_`, and otherwise only spaces.
    private mutating func ruleLength(mark: UInt8) -> Int? {
        guard mark == UInt8(ascii: "-") || mark == UInt8(ascii: "*") || mark == UInt8(ascii: "_") else { return nil }
        let line = self.bytes[self.place...].prefix { $0 == mark || MarkdownText.isLineSpace($0) }
        self.steps += line.count
        let isWhole = line.endIndex == self.bytes.count || self.bytes[line.endIndex] == UInt8(ascii: "\n")
        return isWhole && line.count(where: { $0 == mark }) >= 3 ? line.count : nil
    }

    private mutating func task() {
        let isChecked = self.byte(after: 1) | 0x20 == UInt8(ascii: "x")
        guard self.byte(after: 0) == UInt8(ascii: "["), isChecked || self.byte(after: 1) == UInt8(ascii: " "),
            self.byte(after: 2) == UInt8(ascii: "]"), self.isMarkEnd(3)
        else { return }
        let start = self.unit
        self.advance(ascii: 4)
        self.add(.task(isChecked: isChecked), from: start)
    }

    /// Quotes stand outside of all else.
    var isInQuote: Bool { self.blocks.first?.kind == .quote }

    private mutating func open(_ kind: TextEntity.Kind, _ opening: Int) {
        self.blocks.append(MarkdownBlock(kind: kind, offset: self.unit, opening: opening))
        self.advance(ascii: opening)
    }

    private mutating func blanks(upTo max: Int) -> Int {
        var count = 0
        while count < max, MarkdownText.isBlank(self.byte(after: count)) { count += 1 }
        self.steps += count + 1
        return count
    }

    private func headingLevel() -> Int? {
        var level = 0
        while level < 7, self.byte(after: level) == UInt8(ascii: "#") { level += 1 }
        return (1...6).contains(level) && self.isMarkEnd(level) ? level : nil
    }

    private mutating func listItem() -> (number: Int?, opening: Int)? {
        let blanks = self.blanks(upTo: Self.indentationMax)
        switch self.byte(after: blanks) {
        case UInt8(ascii: "-"), UInt8(ascii: "*"), UInt8(ascii: "+"):
            return self.isMarkEnd(blanks + 1) ? (nil, blanks + 2) : nil
        default: break
        }
        var number = 0
        var digits = 0
        // Nine digits can not overflow.
        while digits < 9, MarkdownText.isDigit(self.byte(after: blanks + digits)) {
            number = number * 10 + Int(self.byte(after: blanks + digits) - UInt8(ascii: "0"))
            digits += 1
        }
        self.steps += digits
        let mark = self.byte(after: blanks + digits)
        guard digits > 0, mark == UInt8(ascii: ".") || mark == UInt8(ascii: ")"), self.isMarkEnd(blanks + digits + 1)
        else { return nil }
        return (number, blanks + digits + 2)
    }

    /// A blank ends the mark of a heading or an item, and something must follow in the line.
    private func isMarkEnd(_ distance: Int) -> Bool {
        guard MarkdownText.isBlank(self.byte(after: distance)) else { return false }
        let next = self.byte(after: distance + 1)
        return next != 0 && next != UInt8(ascii: "\n") && next != UInt8(ascii: "\r")
    }
}
