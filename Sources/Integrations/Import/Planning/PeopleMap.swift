import Foundation

/// One person of the export, and the account in Roost that is theirs.
package struct PersonMapping: Hashable, Sendable {
    /// The export's key.
    package let person: String
    /// A username, or a verified address.
    package let account: String
    /// For errors: the option, or the file and its line.
    package let origin: String
    /// `person` may also be the user name or the address that the export has.
    var takesNames = false

    package init(person: String, account: String, origin: String) {
        self.person = person
        self.account = account
        self.origin = origin
    }
}

/// Reads the file of `--map-file`: a table with a row for each person, as a spreadsheet or an editor saves it.
package enum PeopleMapFile {
    private typealias Row = (line: Int, cells: [String])

    private static let separators: [Unicode.Scalar] = [",", ";", "\t", "=", "|"]
    private static let personTitles = [
        "key", "slackid", "id", "userid", "slack", "mattermost", "old", "from", "source",
    ]
    private static let accountTitles = ["username", "roostusername", "roost", "account", "new", "to", "target"]

    package static func mappings(in bytes: [UInt8], path: String) throws(ImportFailure) -> [PersonMapping] {
        guard !bytes.starts(with: [0x50, 0x4B, 0x03, 0x04]), !bytes.starts(with: [0xD0, 0xCF, 0x11, 0xE0]) else {
            throw ImportFailure("\(path) is a workbook; save it as CSV")
        }
        var converter = UTF8Converter()
        let text = String(decoding: converter.convert(bytes), as: UTF8.self)
        // The separator that gives the most rows of several cells.
        let tables = Self.separators.map { Self.rows(of: text, separator: $0) }
        let counts = tables.map { rows in rows.count { $0.cells.count(where: { !$0.isEmpty }) > 1 } }
        let rows = tables[counts.firstIndex(of: counts.max() ?? 0) ?? 0]
        let header = rows.lazy.compactMap { row in Self.columns(of: row).map { (line: row.line, columns: $0) } }.first
        let used = Set(rows.flatMap { row in row.cells.indices.filter { !row.cells[$0].isEmpty } }).sorted()
        guard let columns = header?.columns ?? (used.count == 2 ? (person: used[0], account: used[1]) : nil) else {
            throw ImportFailure(
                "\(path) must have two columns, or a header that names the columns 'key' and 'username'")
        }
        var mappings: [PersonMapping] = []
        for row in rows where row.line > header?.line ?? 0 && Self.columns(of: row) == nil {
            func cell(_ index: Int) -> String { index < row.cells.count ? row.cells[index] : "" }
            let (person, account) = (cell(columns.person), cell(columns.account))
            let origin = "\(path), line \(row.line)"
            guard !person.isEmpty else { throw ImportFailure("\(origin): the key is missing") }
            // A list of everybody has empty cells for those who get a new account.
            guard !account.isEmpty || row.cells.count <= columns.account else { continue }
            guard !account.isEmpty else { throw ImportFailure("\(origin): the username is missing after '\(person)'") }
            var mapping = PersonMapping(person: person, account: String(account.trimmingPrefix("@")), origin: origin)
            mapping.takesNames = true
            mappings.append(mapping)
        }
        // People cannot be mapped after their import.
        guard !mappings.isEmpty else { throw ImportFailure("\(path) has no row with a username") }
        return mappings
    }

    /// nil unless the row is a header.
    private static func columns(of row: Row) -> (person: Int, account: Int)? {
        let titles = row.cells.map { $0.lowercased().filter(\.isLetter) }
        guard let person = Self.personTitles.lazy.compactMap(titles.firstIndex).first,
            let account = Self.accountTitles.lazy.compactMap(titles.firstIndex).first
        else { return nil }
        return (person, account)
    }

    /// Without empty rows, comments and Excel's `sep=`. Cells are trimmed.
    private static func rows(of text: String, separator: Unicode.Scalar) -> [Row] {
        let blanks = CharacterSet.whitespacesAndNewlines.union(CharacterSet(charactersIn: "\u{FEFF}\u{200B}\u{1A}"))
        var rows: [Row] = []
        var (cells, cell, isQuoted) = ([String](), "", false)
        var (line, start) = (1, 1)
        var previous: Unicode.Scalar = "\n"
        for scalar in (text + "\n").unicodeScalars {
            defer { previous = scalar }
            if scalar == "\n", previous == "\r" { continue }
            let isBreak = scalar == "\n" || scalar == "\r"
            if isBreak { line += 1 }
            if scalar == "\"", isQuoted || previous == "\"" || cell.allSatisfy(\.isWhitespace) {
                isQuoted.toggle()
            } else if isQuoted || !(isBreak || scalar == separator) {
                cell.unicodeScalars.append(scalar)
            } else {
                cells.append(cell.trimmingCharacters(in: blanks))
                cell = ""
                guard isBreak else { continue }
                let isNote = cells[0].hasPrefix("#") || start == 1 && cells[0].lowercased().hasPrefix("sep=")
                if !isNote, cells.contains(where: { !$0.isEmpty }) { rows.append((start, cells)) }
                (cells, start) = ([], line)
            }
        }
        // After a quote that never ends, so that the rest is reported and not lost.
        if isQuoted { rows.append((start, cells + [String(cell.prefix(40))])) }
        return rows
    }
}
