import CSearchTokenizer
import ChatMachine
import ChatModel
import ClusterModel
import GRDB

/// The tables of a projection file. Versions 1 and 2 were steps on the way to a new file.
enum Schema {
    /// Stands in `user_version`; a file that has it needs no migrator at open.
    static let version = 3

    static var migrator: DatabaseMigrator {
        var migrator = DatabaseMigrator()
        // The name of the last of three migrations: a file that has version 3 knows it.
        migrator.registerMigration("keep items beside records") { db in
            // One row: how far the log has been applied. Written in the transaction of its rows.
            try db.execute(
                sql: """
                    CREATE TABLE mark (
                        id INTEGER PRIMARY KEY CHECK (id = 1),
                        shard INTEGER NOT NULL,
                        applied_index INTEGER NOT NULL,
                        state_hash INTEGER NOT NULL
                    )
                    """)
            try db.execute(sql: "CREATE TABLE channel (number INTEGER PRIMARY KEY, id BLOB NOT NULL UNIQUE)")
            // A second record of where each channel ends, for when its last run is damaged.
            if db.hasChecksums {
                try db.execute(sql: "ALTER TABLE channel ADD COLUMN last_seq INTEGER NOT NULL DEFAULT 0")
            }
            // id = channel number << 32 | seq of the first event, so that a page of history is neighbouring rows and the
            // table needs no second index. See EventRun for the two blobs.
            try db.execute(
                sql: """
                    CREATE TABLE run (
                        id INTEGER PRIMARY KEY,
                        count INTEGER NOT NULL,
                        head BLOB NOT NULL,
                        body BLOB NOT NULL
                    )
                    """)
            try db.execute(
                sql: """
                    CREATE TABLE record (
                        kind INTEGER NOT NULL,
                        key BLOB NOT NULL,
                        value BLOB NOT NULL,
                        PRIMARY KEY (kind, key)
                    ) WITHOUT ROWID
                    """)
            // What only reads need, by kind and key: never in the machine. Keys begin with their owner.
            try db.execute(
                sql: """
                    CREATE TABLE item (
                        kind INTEGER NOT NULL,
                        key BLOB NOT NULL,
                        value BLOB NOT NULL,
                        PRIMARY KEY (kind, key)
                    ) WITHOUT ROWID
                    """)
            // Where messages stand whose rows in the index may not be true any more: channel number << 32 | seq of the
            // first, and how many. What stands below zero says `SearchTodo`.
            try db.execute(sql: "CREATE TABLE search_todo (place INTEGER PRIMARY KEY, count INTEGER NOT NULL)")
            // id grows with time, see `SearchRow`; has: 1 link, 2 file, 4 pin, 8 reaction. The text is the index's own
            // copy: it has to be told what it forgets.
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
            try Self.makeIndex(db)
            try db.execute(sql: "PRAGMA user_version = 3")
        }
        return migrator
    }

    /// Without texts, which `searchable` has, and without the number of words of each, which would be a tenth of the work of
    /// indexing it. Its rows are the negative ids of `searchable`: searches want the newest first, and FTS5 reads the
    /// beginning of a list sooner than its end. The second column has the stems of words that are no stems themselves.
    private static let indexForm = "text, stems, content='', tokenize='\(SEARCH_TOKENIZER)', columnsize=0"

    /// Two segments of one size become one when searches pay for it, see `SegmentDemand`. While texts are written SQLite waits
    /// for four: more would save little there, and leave searches more segments to look into.
    private static func makeIndex(_ db: Database) throws {
        try db.execute(
            sql: """
                CREATE VIRTUAL TABLE search USING fts5(\(Self.indexForm));
                INSERT INTO search (search, rank) VALUES ('usermerge', 2)
                """)
    }

    /// Gives a file whose index has an older form an empty one, to be filled like one that an operator has made anew. The
    /// file keeps its version: all else in it is as it was.
    static func renewIndex(_ db: Database) throws {
        let made = try String.fetchOne(db, sql: "SELECT sql FROM sqlite_schema WHERE name = 'search'")
        guard made?.contains(Self.indexForm) != true else { return }
        try db.execute(sql: "DROP TABLE IF EXISTS search; DELETE FROM searchable")
        try Self.makeIndex(db)
        try SearchTodo.noteEverything(db)
    }
}

/// Where the run that begins with an event stands.
enum EventRow {
    static func id(_ channelNumber: Int64, _ seq: UInt64) -> Int64 {
        channelNumber << 32 | Int64(truncatingIfNeeded: min(seq, UInt64(UInt32.max)))
    }
    static func seq(_ id: Int64) -> UInt64 { UInt64(truncatingIfNeeded: id) & 0xFFFF_FFFF }
}
