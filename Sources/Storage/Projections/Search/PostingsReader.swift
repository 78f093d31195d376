import CSearchTokenizer
import ChatModel
import ClusterModel
import GRDB
import GRDBSQLite

/// Searches the postings. Filters are terms, so that a search skips what they exclude.
struct PostingsReader: IndexReader {
    /// With more channels, testing each match costs less than following all their terms.
    static let channelsMax = 32
    /// The limit for channels that the request names, as `is:dm` does. Few of a shard's messages may be in them.
    static let namedChannelsMax = 256
    /// What it costs of the budget to read a match's entry, and to read its records.
    static let entryWork: CInt = 25
    static let recordWork: CInt = 150

    var request: SearchRequest
    /// The numbers of the only channels that can have hits, or nil.
    let channels: [Int64]?
    /// The places of the only messages that can be hits, or nil.
    let places: [Int64]?
    let excludedPlaces: Set<Int64>
    let db: Database

    private struct Stored {
        let entry: IndexEntry
        let words: Int64
        let digest: Int64
    }

    func scan(_ times: ClosedRange<Int64>, isScored: Bool, into newest: inout NewestMatches) throws {
        let select = try self.selectByID()
        let reactions = try ReactionFilter(self.request.filters, self.db)
        // Newest first, as the query must be asked.
        var listed = try self.places?.compactMap { try self.entry(at: $0)?.id }.sorted(by: >)[...]
        try self.withQuery { query in
            var next = PostingID.long(at: times.upperBound) | PostingID.counterMax
            search_query_budget(query, Int64(newest.budget ?? 0))
            defer { newest.stop(at: PostingID.start(of: search_query_horizon(query))) }
            while let id = try Self.seek(query, next, downTo: PostingID.short(at: newest.oldest), among: &listed) {
                // The rest of this second is too old, but its short id can have any time.
                if id != PostingID.short(of: id), id < PostingID.long(at: newest.oldest) {
                    next = PostingID.short(of: id)
                    continue
                }
                next = id - 1
                search_query_charge(query, Self.entryWork)
                guard let stored = try Self.stored(id, select) else {
                    throw DatabaseError(resultCode: .SQLITE_CORRUPT, message: "the search index lacks an entry")
                }
                guard stored.entry.milliseconds <= times.upperBound, stored.entry.milliseconds >= newest.oldest,
                    !self.excludedPlaces.contains(stored.entry.place)
                else { continue }
                if let reactions, let message = newest.message(at: stored.entry.place) {
                    search_query_charge(query, Self.recordWork)
                    guard try reactions.accepts(message) else { continue }
                }
                try newest.take(stored.entry) {
                    var fit: CLongLong = 0
                    if isScored { try Postings.check(search_query_fit(query, CInt(clamping: stored.words), &fit)) }
                    return fit
                }
            }
        }
    }

    func asking(_ request: SearchRequest) -> any IndexReader {
        var reader = self
        reader.request = request
        return reader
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
            search_query_oldest(query, texts.keys.min() ?? 0)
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

    /// The greatest match up to `id`.
    ///
    /// - Parameter listed: the only ids that may match, or nil. Those that were passed are removed.
    private static func seek(
        _ query: OpaquePointer, _ id: Int64, downTo oldest: Int64, among listed: inout ArraySlice<Int64>?
    ) throws -> Int64? {
        search_query_oldest(query, oldest)
        while let next = listed?.popFirst() {
            var matches: CInt = 0
            if next <= id { try Postings.check(search_query_test(query, next, &matches)) }
            if matches != 0 { return next }
        }
        guard listed == nil else { return nil }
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
        for (index, readings) in TermReadings.all(of: self.request.terms).enumerated() {
            if self.request.filters.isForFiles {
                self.add(forFiles: readings, to: query)
                continue
            }
            self.add(readings, to: query)
            let aliases = readings.term.isExcluded ? [] : self.request.aliases(ofTerm: index).map(search_filter.mention)
            Self.add(aliases, as: .alias, to: query)
        }
        for any in self.wantedFilters { Self.add(any, as: .wanted, to: query) }
        Self.add(self.excludedFilters, as: .excluded, to: query)
        try body(query)
    }

    /// An exclusion is left to `FileVerifier`, because it may be in only one of a message's files.
    private func add(forFiles readings: TermReadings, to query: OpaquePointer) {
        let term: SearchTerm = readings.term
        guard !term.isExcluded else { return }
        if self.request.filters.ignoresFileTexts {
            Self.add([], as: .wanted, to: query)
        } else {
            self.add(readings, to: query)
            search_query_attached(query)
        }
        for all in FileTerms.namesWith(term.words.text) { search_query_alternative(query, all, CInt(all.count)) }
    }

    /// See `search_query_filters`.
    private enum Role: CInt { case wanted, excluded, alias }

    private static func add(_ filters: [search_filter], as role: Role, to query: OpaquePointer) {
        guard role == .wanted || !filters.isEmpty else { return }
        search_query_filters(query, filters, CInt(filters.count), role.rawValue)
    }

    /// A hit has one term of each list.
    private var wantedFilters: [[search_filter]] {
        let request = self.request
        var filters: [[search_filter]] = search_filter.features(request.features).map { [$0] }
        if !request.filters.types.isEmpty { filters.append(request.filters.types.map(FileTerms.anyFile)) }
        if let author = request.author { filters.append([.author(author)]) }
        if !request.filters.authors.isEmpty { filters.append(request.filters.authors.map(search_filter.author)) }
        filters += request.filters.mentioned.map { [search_filter.mention($0)] }
        if let channels = self.channels { filters.append(channels.map(search_filter.channel)) }
        return filters.isEmpty && !request.hasWords ? [[.everything]] : filters
    }

    private var excludedFilters: [search_filter] {
        let filters = self.request.filters
        return search_filter.features(filters.excludedFeatures) + filters.excludedAuthors.map(search_filter.author)
            + filters.excludedMentioned.map(search_filter.mention)
            + filters.excludedTypes.map(filters.isForFiles ? FileTerms.everyFile : FileTerms.anyFile)
    }

    private func add(_ readings: TermReadings, to query: OpaquePointer) {
        let term: SearchTerm = readings.term
        let (kind, text): (search_words_kind, String) =
            switch term.words {
            case .word(let text): (self.request.order == .relevance ? search_ranked_word : search_word, text)
            case .part(let text): (self.request.order == .relevance ? search_ranked_part : search_part, text)
            case .prefix(let text): (search_prefix, text)
            case .phrase(let text): (search_phrase, text)
            }
        SearchRow.plain(text).withCharacters { search_query_words(query, kind, $0, $1, term.isExcluded ? 1 : 0) }
        for phrase in readings.phrases {
            SearchRow.plain(phrase).withCharacters { search_query_or_phrase(query, $0, $1) }
        }
    }
}
