import CSearchTokenizer
import ChatModel
import ClusterModel
import GRDB

/// The FTS5 index of data versions before 5. A file keeps it while a node can still roll back, and until
/// `SearchMigration` has replaced it.
enum LegacyIndex {
    static let tables: [String] = ["searchable", "search_config", "search_data", "search_idx"]

    /// Its rows are the negative ids of `searchable`, so that the newest come first. The second column has the stems of
    /// words that are not stems themselves.
    private static let form = "text, stems, content='', tokenize='\(SEARCH_TOKENIZER)', columnsize=0"

    /// Ids are milliseconds << 20 | seq, or the next free one.
    static let millisecondShift: Int64 = 20
    static func firstID(of row: SearchRow) -> Int64 {
        row.milliseconds << Self.millisecondShift | (row.place & 0xF_FFFF)
    }

    static func create(_ db: Database) throws {
        try db.execute(
            sql: """
                CREATE TABLE searchable (
                    id INTEGER PRIMARY KEY,
                    place INTEGER NOT NULL UNIQUE,
                    author BLOB NOT NULL,
                    has INTEGER NOT NULL,
                    text TEXT NOT NULL
                )
                """)
        try Self.createWords(db)
    }

    private static func createWords(_ db: Database) throws {
        try db.execute(
            sql: """
                CREATE VIRTUAL TABLE search USING fts5(\(Self.form));
                INSERT INTO search (search, rank) VALUES ('usermerge', 2)
                """)
    }

    /// Starts a rebuild if the index was made with an older tokenizer.
    static func renew(_ db: Database) throws {
        let made = try String.fetchOne(db, sql: "SELECT sql FROM sqlite_schema WHERE name = 'search'")
        guard made?.contains(Self.form) != true else { return }
        try db.execute(sql: "DROP TABLE IF EXISTS search; DELETE FROM searchable")
        try Self.createWords(db)
        try SearchTodo.noteEverything(db)
    }

    static func clear(_ db: Database) throws {
        try db.execute(sql: "INSERT INTO search (search) VALUES ('delete-all'); DELETE FROM searchable")
    }

    /// Deletes a few megabytes of the tables, and drops them when they are empty.
    ///
    /// - Returns: whether they are gone.
    static func dropSome(_ db: Database) throws -> Bool {
        // From SQLite 3.44 on, `quick_check` reads the segments that FTS5's structure record lists, and would call the
        // file damaged. This record lists none.
        try db.execute(sql: "UPDATE search_data SET block = zeroblob(7) WHERE id = 10")
        for sql in [
            "DELETE FROM searchable WHERE id IN (SELECT id FROM searchable LIMIT 2048)",
            // FTS5 reads its rows up to 10 in order to drop the table.
            "DELETE FROM search_data WHERE id IN (SELECT id FROM search_data WHERE id > 10 LIMIT 512)",
            "DELETE FROM search_idx WHERE (segid, term) IN (SELECT segid, term FROM search_idx LIMIT 8192)",
        ] {
            try db.execute(sql: sql)
            if db.changesCount > 0 { return false }
        }
        try db.execute(sql: "DROP TABLE search; DROP TABLE searchable")
        return true
    }

    /// Collects how the index differs from these places' messages.
    static func compare(
        _ places: Range<Int64>, with wanted: [SearchRow], into changes: inout [IndexChange], _ db: Database
    ) throws {
        var rest = wanted[...]
        // Nothing at all, nearly always: new messages.
        let known = try Row.fetchCursor(
            db.cachedStatement(
                sql: "SELECT id, place, has, text FROM searchable WHERE place >= ? AND place < ? ORDER BY place"),
            arguments: [places.lowerBound, places.upperBound])
        while let row = try known.next() {
            let (id, place, features, text): (Int64, Int64, Int64, String) = (row[0], row[1], row[2], row[3])
            while let next = rest.first?.place, next < place { changes.append(IndexChange(rest.removeFirst())) }
            let now = rest.first?.place == place ? rest.removeFirst() : nil
            if let now, now.text.utf8.elementsEqual(text.utf8), now.legacyFeatures == features { continue }
            changes.append(IndexChange(id: id, old: text, new: now))
        }
        for new in rest { changes.append(IndexChange(new)) }
    }

    /// - Returns: how many messages the index has forgotten, at most `limit`.
    static func forget(_ places: Range<Int64>, limit: Int, _ db: Database) throws -> Int {
        let rows = try Row.fetchAll(
            db.cachedStatement(sql: "SELECT id, text FROM searchable WHERE place >= ? AND place < ? LIMIT ?"),
            arguments: [places.lowerBound, places.upperBound, Int64(limit)])
        try IndexChange.write(rows.map { IndexChange(id: $0[0], old: $0[1], new: nil) }, db)
        return rows.count
    }
}

extension SearchRow {
    /// The previous release may read this index again.
    var legacyFeatures: Int64 { Int64(self.features & SearchFeature.legacy) }
}
