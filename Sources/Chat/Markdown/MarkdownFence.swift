/// The first line of a block of code: a run of three or more backticks or tildes, behind nothing but the marks of quotes
/// and of a list's item (CommonMark 0.31, section 4.5).
struct MarkdownFence {
    private let mark: UInt8
    private let run: Range<Int>
    private let lineEnd: Int
    /// How deep the quote is that the block ends with.
    private let quotes: Int
    /// Columns before the closing fence, at most.
    private let indentationMax: Int

    /// The fence that the line beginning at `start` opens a block with.
    init?(_ bytes: [UInt8], line start: Int, steps: inout Int) {
        let quotes = Self.quotes(bytes, from: start, max: MarkdownScanner.quoteDepthMax)
        let item = Self.item(bytes, from: quotes.end)
        let indent = Self.indentation(bytes, from: item)
        steps += indent.end - start + 1
        guard indent.end < bytes.count, let run = Self.run(bytes, from: indent.end) else { return nil }
        var end = run.upperBound
        while end < bytes.count, bytes[end] != UInt8(ascii: "\n") {
            // Then it is code within the line.
            if bytes[run.lowerBound] == UInt8(ascii: "`"), bytes[end] == UInt8(ascii: "`") { return nil }
            end += 1
        }
        steps += end - run.lowerBound
        self.mark = bytes[run.lowerBound]
        self.run = run
        self.lineEnd = end
        self.quotes = quotes.count
        // In a list the fences stand below each other.
        let columns = item - quotes.end + indent.columns
        self.indentationMax = item > quotes.end || columns > 3 ? columns + 3 : 3
    }

    /// The block up to a fence of the same marks, at least as many, alone in its line; else to the end of the quote or of
    /// the text.
    func code(in bytes: [UInt8], steps: inout Int) -> MarkdownCode {
        let (language, content) = self.beginning(in: bytes)
        var end = self.lineEnd
        while end < bytes.count {
            let line = end + 1
            let quotes = Self.quotes(bytes, from: line, max: self.quotes)
            guard quotes.count == self.quotes else { break }
            if let fence = self.closing(in: bytes, from: quotes.end) {
                steps += fence - line
                // The line break before the closing fence is no part of the code.
                var last = Swift.max(end, content)
                if last == end, end > content, bytes[end - 1] == UInt8(ascii: "\r") { last -= 1 }
                return self.code(content, last, fence, language)
            }
            end = line
            while end < bytes.count, bytes[end] != UInt8(ascii: "\n") { end += 1 }
            steps += end - line + 1
        }
        end = Swift.min(end, bytes.count)
        return self.code(Swift.min(content, end), end, end, language)
    }

    private func code(_ content: Int, _ last: Int, _ end: Int, _ language: Range<Int>?) -> MarkdownCode {
        MarkdownCode(
            range: self.run.lowerBound..<end, isBlock: true, language: language,
            opening: content - self.run.lowerBound, closing: end - last)
    }

    /// The language, and where the code begins: in the next line, or in this one if it says more than a language.
    private func beginning(in bytes: [UInt8]) -> (language: Range<Int>?, content: Int) {
        var start = self.run.upperBound
        while start < self.lineEnd, MarkdownText.isBlank(bytes[start]) { start += 1 }
        var end = start
        while end < self.lineEnd, end - start < MarkdownCode.languageBytesMax, MarkdownText.isLanguageByte(bytes[end]) {
            end += 1
        }
        guard self.lineEnd < bytes.count, Self.isEmpty(bytes[end..<self.lineEnd]) else {
            return (nil, self.run.upperBound)
        }
        return (start == end ? nil : start..<end, self.lineEnd + 1)
    }

    /// Where the closing fence ends that is all of a line.
    private func closing(in bytes: [UInt8], from start: Int) -> Int? {
        let indent = Self.indentation(bytes, from: start)
        guard indent.columns <= self.indentationMax, indent.end < bytes.count, bytes[indent.end] == self.mark,
            let run = Self.run(bytes, from: indent.end), run.count >= self.run.count
        else { return nil }
        var end = run.upperBound
        while end < bytes.count, Self.isBlank(bytes[end]) { end += 1 }
        return end == bytes.count || bytes[end] == UInt8(ascii: "\n") ? run.upperBound : nil
    }

    // MARK: Parts of a line

    private static func run(_ bytes: [UInt8], from start: Int) -> Range<Int>? {
        let mark = bytes[start]
        guard mark == UInt8(ascii: "`") || mark == UInt8(ascii: "~") else { return nil }
        var end = start
        while end < bytes.count, bytes[end] == mark { end += 1 }
        return end - start >= MarkdownCode.blockTicks ? start..<end : nil
    }

    /// As `MarkdownScanner.openBlocks` reads them.
    static func quotes(_ bytes: [UInt8], from start: Int, max: Int) -> (count: Int, end: Int) {
        var end = start
        var count = 0
        while count < max {
            var next = end
            while next < bytes.count, next - end < 3, MarkdownText.isBlank(bytes[next]) { next += 1 }
            guard next < bytes.count, bytes[next] == UInt8(ascii: ">") else { break }
            end = next + 1
            if end < bytes.count, bytes[end] == UInt8(ascii: " ") { end += 1 }
            count += 1
        }
        return (count, end)
    }

    /// Behind the mark of a list's item; `start` where there is none.
    private static func item(_ bytes: [UInt8], from start: Int) -> Int {
        var end = start
        while end < bytes.count, end - start < MarkdownScanner.indentationMax, MarkdownText.isBlank(bytes[end]) {
            end += 1
        }
        let first = end
        while end < bytes.count, end - first < 9, MarkdownText.isDigit(bytes[end]) { end += 1 }
        guard end + 1 < bytes.count, MarkdownText.isBlank(bytes[end + 1]) else { return start }
        switch bytes[end] {
        case UInt8(ascii: "-"), UInt8(ascii: "*"), UInt8(ascii: "+"): return end == first ? end + 1 : start
        case UInt8(ascii: "."), UInt8(ascii: ")"): return end > first ? end + 1 : start
        default: return start
        }
    }

    /// A tab goes on to the next fourth column.
    static func indentation(_ bytes: [UInt8], from start: Int) -> (columns: Int, end: Int) {
        var columns = 0
        var end = start
        while end < bytes.count, MarkdownText.isBlank(bytes[end]) {
            columns += bytes[end] == UInt8(ascii: "\t") ? 4 - columns % 4 : 1
            end += 1
        }
        return (columns, end)
    }

    private static func isBlank(_ byte: UInt8) -> Bool { MarkdownText.isBlank(byte) || byte == UInt8(ascii: "\r") }
    private static func isEmpty(_ bytes: ArraySlice<UInt8>) -> Bool { bytes.allSatisfy(Self.isBlank) }
}
