import CSearchTokenizer
import ChatModel
import ClusterModel
import GRDB
import GRDBSQLite

/// Searches the postings. Filters are terms, so that a search skips what they exclude.
struct PostingsReader: IndexReader {
    /// With more channels, testing each match costs less than following all their terms.
    static let channelsMax = 32

    let request: SearchRequest
    /// The numbers of the only channels that can have hits, or nil.
    let channels: [Int64]?
    let db: Database

    private struct Stored {
        let entry: IndexEntry
        let words: Int64
        let digest: Int64
    }

    func scan(_ times: ClosedRange<Int64>, isScored: Bool, into newest: inout NewestMatches) throws {
        let select = try self.selectByID()
        try self.withQuery { query in
            var next = PostingID.long(at: times.upperBound) | PostingID.counterMax
            while let id = try Self.seek(query, next), id >= PostingID.short(at: newest.oldest) {
                // The rest of this second is too old, but its short id can have any time.
                if id != PostingID.short(of: id), id < PostingID.long(at: newest.oldest) {
                    next = PostingID.short(of: id)
                    continue
                }
                next = id - 1
                guard let stored = try Self.stored(id, select) else {
                    throw DatabaseError(resultCode: .SQLITE_CORRUPT, message: "the search index lacks an entry")
                }
                guard stored.entry.milliseconds <= times.upperBound, stored.entry.milliseconds >= newest.oldest else {
                    continue
                }
                try newest.take(stored.entry) {
                    var fit: CLongLong = 0
                    if isScored { try Postings.check(search_query_fit(query, CInt(clamping: stored.words), &fit)) }
                    return fit
                }
            }
        }
    }

    func entry(at place: Int64) throws -> IndexEntry? {
        try self.db.cachedStatement(sql: "SELECT id, millisecond FROM search_entry WHERE place = ?").step(place) {
            IndexEntry(id: $0(0), place: place, milliseconds: PostingID.start(of: $0(0)) &+ $0(1))
        }
    }

    func pieces(of texts: [Int64: String], within times: ClosedRange<Int64>) throws -> [Int64: String] {
        guard !texts.isEmpty else { return [:] }
        let select = try self.selectByID()
        var pieces: [Int64: String] = [:]
        try self.withQuery { query in
            for (id, text) in texts.sorted(by: { $0.key > $1.key }) {
                var matches: CInt = 0
                try Postings.check(search_query_test(query, id, &matches))
                guard matches != 0, let stored = try Self.stored(id, select), times.contains(stored.entry.milliseconds),
                    IndexedText.digest(stored.digest, covers: text)
                else { continue }
                pieces[id] = self.request.hasWords ? try Self.piece(query, text) : text
            }
        }
        return pieces
    }

    private func selectByID() throws -> Statement {
        try self.db.cachedStatement(sql: "SELECT place, millisecond, words, digest FROM search_entry WHERE id = ?")
    }

    private static func stored(_ id: Int64, _ select: Statement) throws -> Stored? {
        try select.step(id) { column in
            let entry = IndexEntry(id: id, place: column(0), milliseconds: PostingID.start(of: id) &+ column(1))
            return Stored(entry: entry, words: column(2), digest: column(3))
        }
    }

    private static func seek(_ query: OpaquePointer, _ id: Int64) throws -> Int64? {
        var found: CLongLong = -1
        try Postings.check(search_query_seek(query, id, &found))
        return found < 0 ? nil : found
    }

    private static func piece(_ query: OpaquePointer, _ text: String) throws -> String {
        guard !text.isEmpty else { return "" }
        var piece: UnsafeMutablePointer<CChar>?
        defer { sqlite3_free(piece) }
        try Postings.check(text.withCharacters { search_query_piece(query, $0, $1, &piece) })
        return piece.map { String(cString: $0) } ?? ""
    }

    private func withQuery(_ body: (OpaquePointer) throws -> Void) throws {
        let statements = try [search_sql_key_at, search_sql_key_after, search_sql_block].map {
            try self.db.cachedStatement(sql: String(cString: $0))
        }
        defer { withExtendedLifetime(statements) {} }
        let raw = statements.map { UnsafeMutableRawPointer($0.sqliteStatement) }
        guard let query = search_query_make(raw[0], raw[1], raw[2]) else { return try Postings.check(SQLITE_NOMEM) }
        defer { search_query_free(query) }
        // Words come first: if one of them is in no message, no filter is read.
        for term in self.request.terms { self.add(term, to: query) }
        var filters: [[search_filter]] = search_filter.features(self.request.features).map { [$0] }
        if let author = self.request.author { filters.append([.author(author)]) }
        if let channels = self.channels { filters.append(channels.map(search_filter.channel)) }
        if filters.isEmpty, !self.request.hasWords { filters.append([.everything]) }
        for any in filters { search_query_filters(query, any, CInt(any.count), 0) }
        try body(query)
    }

    private func add(_ term: SearchTerm, to query: OpaquePointer) {
        let (kind, text): (search_words_kind, String) =
            switch term.words {
            case .word(let text): (self.request.order == .relevance ? search_ranked_word : search_word, text)
            case .prefix(let text): (search_prefix, text)
            case .phrase(let text): (search_phrase, text)
            }
        SearchRow.plain(text).withCharacters { search_query_words(query, kind, $0, $1, term.isExcluded ? 1 : 0) }
    }
}
