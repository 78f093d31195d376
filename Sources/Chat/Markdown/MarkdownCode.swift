/// A part of a text that is code: nothing within means anything.
struct MarkdownCode: Hashable, Sendable {
    /// In bytes, with its marks.
    let range: Range<Int>
    /// Whether it may have many lines.
    let isBlock: Bool
    /// What the line of the opening fence names.
    let language: Range<Int>?
    /// The lengths of its marks, which are ASCII.
    let opening: Int
    let closing: Int

    /// From so many backticks on code may have many lines.
    static let blockTicks = 3
    static let languageBytesMax = 32

    /// Ascending.
    ///
    /// Linear: a line is looked at for a fence once, and which run of the same length comes next is found from the back,
    /// once for all.
    static func spans(_ bytes: [UInt8], steps: inout Int) -> [MarkdownCode] {
        guard bytes.contains(where: { $0 == UInt8(ascii: "`") || $0 == UInt8(ascii: "~") }) else { return [] }
        let runs = TickRun.all(in: bytes, steps: &steps)
        var spans: [MarkdownCode] = []
        var next = 0
        var line = 0
        while line < bytes.count {
            var place = line
            if let fence = MarkdownFence(bytes, line: line, steps: &steps) {
                let code = fence.code(in: bytes, steps: &steps)
                spans.append(code)
                place = code.range.upperBound
            }
            var end = Self.lineEnd(bytes, from: place, steps: &steps)
            while next < runs.count, runs[next].range.lowerBound < end {
                steps += 1
                let run = runs[next]
                next += 1
                guard run.range.lowerBound >= place, !run.isEscaped, let last = run.end else { continue }
                place = runs[last].range.upperBound
                spans.append(Self.inline(bytes, run.range.lowerBound..<place, ticks: run.range.count))
                next = last + 1
                if place > end { end = Self.lineEnd(bytes, from: place, steps: &steps) }
            }
            line = end + 1
        }
        return spans
    }

    private static func lineEnd(_ bytes: [UInt8], from place: Int, steps: inout Int) -> Int {
        var end = place
        while end < bytes.count, bytes[end] != UInt8(ascii: "\n") { end += 1 }
        steps += end - place
        return end
    }

    /// Between two equal runs of backticks (CommonMark 0.31, section 6.1).
    private static func inline(_ bytes: [UInt8], _ range: Range<Int>, ticks: Int) -> MarkdownCode {
        let inner = (range.lowerBound + ticks)..<(range.upperBound - ticks)
        guard ticks < Self.blockTicks else { return Self.block(bytes, range, inner, ticks) }
        // One blank at either side keeps backticks apart.
        let space = UInt8(ascii: " ")
        let isSpaced =
            bytes[inner].first == space && bytes[inner].last == space && bytes[inner].contains { $0 != space }
        let marks = ticks + (isSpaced ? 1 : 0)
        return MarkdownCode(range: range, isBlock: false, language: nil, opening: marks, closing: marks)
    }

    /// One that begins behind other text: its line breaks beside the marks are no part of the code.
    private static func block(
        _ bytes: [UInt8], _ range: Range<Int>, _ inner: Range<Int>, _ ticks: Int
    ) -> MarkdownCode {
        var start = inner.lowerBound
        while start < inner.upperBound, start - inner.lowerBound < Self.languageBytesMax,
            MarkdownText.isLanguageByte(bytes[start])
        {
            start += 1
        }
        let language = inner.lowerBound..<start
        if start < inner.upperBound, bytes[start] == UInt8(ascii: "\r") { start += 1 }
        guard start < inner.upperBound, bytes[start] == UInt8(ascii: "\n") else {
            return MarkdownCode(range: range, isBlock: true, language: nil, opening: ticks, closing: ticks)
        }
        start += 1
        var end = inner.upperBound
        if end > start, bytes[end - 1] == UInt8(ascii: "\n") { end -= 1 }
        if end > start, end < inner.upperBound, bytes[end - 1] == UInt8(ascii: "\r") { end -= 1 }
        return MarkdownCode(
            range: range, isBlock: true, language: language.isEmpty ? nil : language,
            opening: start - range.lowerBound, closing: range.upperBound - end)
    }
}

/// A run of backticks outside of code can open, unless a backslash stands before it.
private struct TickRun {
    let range: Range<Int>
    let line: Int
    let isEscaped: Bool
    /// The run that would end the code that this one opens.
    var end: Int?

    static func all(in bytes: [UInt8], steps: inout Int) -> [TickRun] {
        var runs = Self.found(in: bytes, steps: &steps)
        var latest: [Int: Int] = [:]
        for index in runs.indices.reversed() {
            steps += 1
            let ticks = runs[index].range.count
            if let end = latest[ticks], runs[end].line == runs[index].line || runs[index].mayOpenBlock(in: bytes) {
                runs[index].end = end
            }
            latest[ticks] = index
        }
        return runs
    }

    /// Whether its code may have many lines: not if it is a word of a sentence, as in "use ``` for code".
    private func mayOpenBlock(in bytes: [UInt8]) -> Bool {
        guard self.range.count >= MarkdownCode.blockTicks else { return false }
        let next = self.range.upperBound
        return next + 1 >= bytes.count || bytes[next] != UInt8(ascii: " ")
            || bytes[next + 1] == UInt8(ascii: "\n") || bytes[next + 1] == UInt8(ascii: "\r")
    }

    private static func found(in bytes: [UInt8], steps: inout Int) -> [TickRun] {
        var runs: [TickRun] = []
        var line = 0
        var backslashes = 0
        var place = 0
        while place < bytes.count {
            steps += 1
            switch bytes[place] {
            case UInt8(ascii: "`"):
                let start = place
                while place < bytes.count, bytes[place] == UInt8(ascii: "`") { place += 1 }
                steps += place - start
                runs.append(TickRun(range: start..<place, line: line, isEscaped: backslashes % 2 == 1))
                backslashes = 0
                continue
            case UInt8(ascii: "\\"): backslashes += 1
            case UInt8(ascii: "\n"):
                line += 1
                backslashes = 0
            default: backslashes = 0
            }
            place += 1
        }
        return runs
    }
}
