import GRDB

/// Which search index a file has. A file with page checksums passes through these in order: no earlier release can
/// write to it, so nothing needs FTS5 any more.
enum SearchLayout: Int64 {
    case legacy = 0
    /// Both indexes follow new messages, and FTS5 answers, while the postings get the history.
    case migrating = 1
    /// The postings answer, while FTS5's tables are deleted.
    case dropping = 2
    case postings = 3

    var usesLegacy: Bool { self == .legacy || self == .migrating }
    var hasPostings: Bool { self != .legacy }

    static func read(_ db: Database) throws -> SearchLayout {
        let number = try SearchTodo.count(of: .layout, db) ?? 0
        guard let layout = SearchLayout(rawValue: number) else {
            throw DatabaseError(
                resultCode: .SQLITE_CORRUPT, message: "the search index has the unknown layout \(number)")
        }
        return layout
    }

    func write(_ db: Database) throws { try SearchTodo.set(.layout, to: self.rawValue, db) }

    /// Makes the empty index of a new file.
    static func create(_ db: Database) throws {
        guard db.hasChecksums else { return try LegacyIndex.create(db) }
        try Postings.create(db)
        try Self.postings.write(db)
    }

    /// Run whenever a file is opened.
    static func upgrade(_ db: Database) throws {
        guard try Self.read(db) == .legacy else { return }
        try LegacyIndex.renew(db)
        guard db.hasChecksums else { return }
        // The copy that gave the file its checksums has the empty tables already.
        if try !db.tableExists("search_entry") { try Postings.create(db) }
        try Self.migrating.write(db)
    }
}
