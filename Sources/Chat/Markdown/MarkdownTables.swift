import ChatModel

/// How the cells of a table's column are aligned.
package enum ColumnAlignment: String, Hashable, Sendable {
    case left
    case center
    case right
}

/// A table that is being read (GitHub Flavored Markdown, 4.10). Unlike there, every row needs a pipe, and a pipe in a code
/// span separates nothing.
struct MarkdownTable {
    static let columnsMax = 64
    /// In all tables of a message.
    static let cellsMax = 4_000

    /// The depth of the quote that contains the table.
    let quotes: Int
    /// The line below the header, until it is read.
    var delimiter: (end: Int, columns: [ColumnAlignment?])?
}

extension MarkdownScanner {
    private static let pipe = UInt8(ascii: "|")

    /// Reads the rest of the line as part of a table, if it is one.
    mutating func tableLine() -> Bool {
        let isInTable = self.table?.quotes == self.blocks.count
        if isInTable, let delimiter = self.table?.delimiter {
            self.table?.delimiter = nil
            let start = self.unit
            self.advance(to: delimiter.end)
            self.add(.tableDelimiter(columns: delimiter.columns), from: start, opening: self.unit - start)
            return true
        }
        self.table = nil
        guard self.hasPipes, self.count(.tableLines) + 2 <= MessageParser.shapesMax, let row = self.row(),
            self.cellCount + row.cells.count <= MarkdownTable.cellsMax
        else { return false }
        var table = MarkdownTable(quotes: self.blocks.count)
        if !isInTable {
            table.delimiter = self.delimiter(after: row.end)
            guard table.delimiter?.columns.count == row.cells.count else { return false }
        }
        self.table = table
        self.read(row)
        return true
    }

    private struct Row {
        let pipes: [Int]
        /// Without the spaces around each.
        let cells: [Range<Int>]
        let end: Int
    }

    private mutating func read(_ row: Row) {
        // As spaces, the pipes also end a URL.
        for pipe in row.pipes { self.bytes[pipe] = UInt8(ascii: " ") }
        let start = self.unit
        var cells: [TextPlace] = []
        for cell in row.cells {
            self.advance(to: cell.lowerBound)
            let offset = self.unit
            self.inline(upTo: cell.upperBound)
            cells.append(TextPlace(offset: offset, length: self.unit - offset))
        }
        self.advance(to: row.end)
        self.cellCount += cells.count
        self.add(.tableRow(cells: cells), from: start)
    }

    /// The rest of the line, if it has a pipe and no code that continues on the next line.
    private mutating func row() -> Row? {
        var pipes: [Int] = []
        var span = self.nextCode
        var end = self.place
        defer { self.steps += end - self.place }
        while end < self.bytes.count, self.bytes[end] != UInt8(ascii: "\n") {
            while span < self.code.count, self.code[span].range.lowerBound < end { span += 1 }
            if span < self.code.count, self.code[span].range.lowerBound == end {
                guard !self.bytes[self.code[span].range].contains(UInt8(ascii: "\n")) else { return nil }
                end = self.code[span].range.upperBound
                continue
            }
            if self.bytes[end] == Self.pipe { pipes.append(end) }
            let isEscape =
                self.bytes[end] == BackslashRun.backslash && end + 1 < self.bytes.count
                && MarkdownText.isPunctuation(self.bytes[end + 1])
            end += isEscape ? 2 : 1
        }
        return self.cells(self.place..<end, pipes).map { Row(pipes: pipes, cells: $0, end: end) }
    }

    private func cells(_ line: Range<Int>, _ pipes: [Int]) -> [Range<Int>]? {
        guard (1...MarkdownTable.columnsMax + 1).contains(pipes.count) else { return nil }
        var cells = zip([line.lowerBound] + pipes.map { $0 + 1 }, pipes + [line.upperBound]).map { start, end in
            var cell = self.bytes[start..<end].drop(while: MarkdownText.isLineSpace)
            while let last = cell.last, MarkdownText.isLineSpace(last) { cell.removeLast() }
            return cell.indices
        }[...]
        // The pipes at both ends are optional.
        if cells.first?.isEmpty == true { cells.removeFirst() }
        if cells.last?.isEmpty == true { cells.removeLast() }
        return (1...MarkdownTable.columnsMax).contains(cells.count) ? Array(cells) : nil
    }

    /// The next line, if it is like `| --- | :-: |` and in the same quote.
    private mutating func delimiter(after lineEnd: Int) -> (end: Int, columns: [ColumnAlignment?])? {
        guard lineEnd < self.bytes.count else { return nil }
        let quotes = MarkdownFence.quotes(self.bytes, from: lineEnd + 1, max: Self.quoteDepthMax)
        let line = self.bytes[quotes.end...].prefix { $0 != UInt8(ascii: "\n") }
        self.steps += line.endIndex - lineEnd
        guard quotes.count == self.blocks.count,
            let cells = self.cells(line.indices, line.indices.filter { line[$0] == Self.pipe })
        else { return nil }
        var columns: [ColumnAlignment?] = []
        for cell in cells {
            let isLeft = self.bytes[cell].first == UInt8(ascii: ":")
            let isRight = self.bytes[cell].last == UInt8(ascii: ":")
            let dashes = self.bytes[cell].dropFirst(isLeft ? 1 : 0).dropLast(isRight ? 1 : 0)
            guard !dashes.isEmpty, dashes.allSatisfy({ $0 == UInt8(ascii: "-") }) else { return nil }
            columns.append(isLeft && isRight ? .center : isLeft ? .left : isRight ? .right : nil)
        }
        return (line.endIndex, columns)
    }
}
