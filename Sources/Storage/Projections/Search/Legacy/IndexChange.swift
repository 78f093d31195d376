import CSearchTokenizer
import ChatModel
import ClusterModel
import GRDB

/// One row of the FTS5 index that is not as it should be.
struct IndexChange {
    let id: Int64
    /// The text that the index has; nil when it has none.
    let old: String?
    let new: SearchRow?

    /// A message that the index does not have.
    init(_ new: SearchRow) {
        self.id = LegacyIndex.firstID(of: new)
        self.old = nil
        self.new = new
    }

    /// What the index has of a message is not, or not all, of what it is now.
    init(id: Int64, old: String, new: SearchRow?) {
        self.id = id
        self.old = old
        self.new = new
    }

    /// Writes all of them: texts in the order of their ids, so that pages are filled one after the other, and behind them the
    /// index from the newest on, whose rows are negative ids. FTS5 writes its hash out whenever rows fall.
    static func write(_ changes: [IndexChange], _ db: Database) throws {
        guard !changes.isEmpty else { return }
        // Only keys are moved about.
        var order = changes.indices.map { (id: changes[$0].id, place: changes[$0].new?.place ?? 0, number: $0) }
        order.sort { ($0.id, $0.place) < ($1.id, $1.place) }
        let add = try db.cachedStatement(
            sql: """
                INSERT INTO searchable (id, place, author, has, text) VALUES (?, ?, ?, ?, ?)
                ON CONFLICT (id) DO NOTHING
                """)
        for place in order.indices {
            let change = changes[order[place].number]
            if change.old == nil, let new = change.new { order[place].id = try Self.add(new, add, db) }
        }
        let learn = try db.cachedStatement(
            sql: "INSERT INTO search (rowid, text, stems) VALUES (?, ?, char(\(SEARCH_STEM)))")
        for (id, _, number) in order.reversed() {
            let change = changes[number]
            if change.old == nil, let new = change.new {
                try Self.learn(id, new.text, learn, db)
            } else {
                try change.write(learn, db)
            }
        }
    }

    /// - Returns: the id that it has got.
    private static func add(_ new: SearchRow, _ add: Statement, _ db: Database) throws -> Int64 {
        var id = LegacyIndex.firstID(of: new)
        var text = new.text
        let author = (new.author.high.littleEndian, new.author.low.littleEndian)
        let code = text.withUTF8 { text in
            withUnsafeBytes(of: author) { author in
                text.withMemoryRebound(to: CChar.self) { text in
                    search_rows_add(
                        UnsafeMutableRawPointer(add.sqliteStatement), &id, new.place, author.baseAddress,
                        new.legacyFeatures, text.baseAddress, Int32(text.count))
                }
            }
        }
        try Self.check(code, add, db)
        return id
    }

    private static func learn(_ id: Int64, _ text: String, _ learn: Statement, _ db: Database) throws {
        var text = text
        let code = text.withUTF8 { text in
            text.withMemoryRebound(to: CChar.self) { text in
                search_rows_learn(
                    UnsafeMutableRawPointer(learn.sqliteStatement), id, text.baseAddress, Int32(text.count))
            }
        }
        try Self.check(code, learn, db)
    }

    private static func check(_ code: Int32, _ statement: Statement, _ db: Database) throws {
        guard code == 0 else {
            throw DatabaseError(
                resultCode: ResultCode(rawValue: code), message: db.lastErrorMessage, sql: statement.sql)
        }
    }

    private func write(_ learn: Statement, _ db: Database) throws {
        guard let old = self.old else { return }
        guard let new = self.new else {
            try Self.forget(self.id, old, db)
            return try db.cachedStatement(sql: "DELETE FROM searchable WHERE id = ?").execute(arguments: [self.id])
        }
        let isOther = !old.utf8.elementsEqual(new.text.utf8)
        if isOther { try Self.forget(self.id, old, db) }
        try db.cachedStatement(sql: "UPDATE searchable SET has = ?, text = ? WHERE id = ?")
            .execute(arguments: [new.legacyFeatures, new.text, self.id])
        if isOther { try Self.learn(self.id, new.text, learn, db) }
    }

    private static func forget(_ id: Int64, _ text: String, _ db: Database) throws {
        try db.cachedStatement(
            sql: "INSERT INTO search (search, rowid, text, stems) VALUES ('delete', ?, ?, char(\(SEARCH_STEM)))"
        ).execute(arguments: [-id, text])
        try SearchTodo.note(.indexHoldsErased, db)
    }
}
