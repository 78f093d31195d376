import ChatMachine
import ChatModel
import ClusterModel
import GRDB
import GRDBSQLite
import Testing

@testable import Projections

/// What an erasure writes and a search reads does not follow the size of the shard.
@Suite struct SearchGrowthTests {
    private static let quiet = channel(2)

    /// At any size, 10 messages are in the quiet channel, 10 are by user 9, 10 are pinned, and 10 are
    /// replies that mention user 9.
    private func filled(_ folder: Folder, _ count: Int) throws -> ShardProjection {
        let projection = try folder.projection("\(count)")
        var history = History()
        for number in 0..<count {
            let text = "the word\(number % 50) and the word\(number % 997) of the rare\(number)"
            let slot = number % (count / 10)
            let message = history.post(
                text, in: slot == 0 ? Self.quiet : general, by: slot == 1 ? 9 : 1, at: Int64(number) * 20_000,
                mentions: slot == 3 ? [Mention(user: user(9), name: "nine")] : [],
                thread: slot == 3 ? MessageID(channel: general, seq: 1) : nil)
            if slot == 2 { history.pin(message) }
            if number % 500 == 499 { try history.write(to: projection) }
        }
        try projection.indexAll()
        try projection.purge()
        return projection
    }

    /// Since the last call.
    private static func pagesWritten(_ db: Database) -> Int {
        var (count, unused): (CInt, CInt) = (0, 0)
        sqlite3_db_status(db.sqliteConnection, SQLITE_DBSTATUS_CACHE_WRITE, &count, &unused, 1)
        return Int(count)
    }

    /// Of SQLite's virtual machine, since the last call. Each row and each block that is read takes some.
    private static func steps(_ db: Database) -> Int {
        var count = 0
        var statement = sqlite3_next_stmt(db.sqliteConnection, nil)
        while statement != nil {
            count += Int(sqlite3_stmt_status(statement, SQLITE_STMTSTATUS_VM_STEP, 1))
            statement = sqlite3_next_stmt(db.sqliteConnection, statement)
        }
        return count
    }

    private func pagesWritten(_ projection: ShardProjection, _ change: (inout History) -> Void) throws -> Int {
        _ = try projection.maintain(Self.pagesWritten)
        var history = History()
        change(&history)
        try history.write(to: projection)
        try projection.indexAll()
        try projection.purge()
        #expect(try !projection.holdsErased())
        return try projection.maintain(Self.pagesWritten)
    }

    private func steps(_ projection: ShardProjection, _ request: SearchRequest, hits: Int) throws -> Int {
        _ = try projection.readForSearch(Self.steps)
        #expect(try projection.found(request).count == hits)
        return try projection.readForSearch(Self.steps)
    }

    private func costs(_ projection: ShardProjection) throws -> [String: Int] {
        var (inChannel, fromAuthor, pinned) = (SearchRequest("the"), SearchRequest(), SearchRequest())
        (inChannel.channels, fromAuthor.author, pinned.features) = ([Self.quiet], user(9), SearchFeature.pin)
        var ranked = inChannel
        ranked.order = .relevance
        var (replies, named, saved) = (SearchRequest("the"), SearchRequest("nine"), SearchRequest("the"))
        replies.features = SearchFeature.thread
        named.filters.aliases = [.init(term: 0, users: [user(9)])]
        saved.filters.messages = (1...10).map { MessageID(channel: general, seq: $0 * 100) }
        var (authors, others) = (SearchRequest("the"), SearchRequest("the"))
        authors.filters.authors = [user(8), user(9)]
        (others.filters.excludedAuthors, others.filters.excludedFeatures) = ([user(9)], SearchFeature.pin)
        return [
            "is:thread": try self.steps(projection, replies, hits: 10),
            "a mention": try self.steps(projection, named, hits: 10),
            "is:saved": try self.steps(projection, saved, hits: 10),
            "several from:": try self.steps(projection, authors, hits: 10),
            "-from: -has:": try self.steps(projection, others, hits: 20),
            "in:": try self.steps(projection, inChannel, hits: 10),
            "in:, by relevance": try self.steps(projection, ranked, hits: 10),
            "from:": try self.steps(projection, fromAuthor, hits: 10),
            "has:": try self.steps(projection, pinned, hits: 10),
            "a rare word": try self.steps(projection, SearchRequest("rare77"), hits: 1),
            "a deletion": try self.pagesWritten(projection) { $0.delete(MessageID(channel: general, seq: 500)) },
            "an edit": try self.pagesWritten(projection) {
                $0.edit(MessageID(channel: general, seq: 600), to: "the other")
            },
        ]
    }

    @Test func `a trim does not look again at what earlier trims have left to the index`() throws {
        let folder = try Folder()
        let projection = try self.filled(folder, 2_000)
        let costs = try (1...8).map { (number: UInt64) in
            _ = try projection.maintain(Self.steps)
            try projection.append([.trim(general, through: number * 200)])
            return try projection.maintain(Self.steps)
        }
        #expect(costs[1] > 0 && 4 * costs[7] <= 5 * costs[1], "\(costs)")
        #expect(try projection.isIndexExact())
    }

    @Test func `ten times the history costs at most twice as much`() throws {
        let folder = try Folder()
        let (small, large) = (try self.costs(self.filled(folder, 2_000)), try self.costs(self.filled(folder, 20_000)))
        for (name, cost) in small {
            #expect(cost > 0 && large[name, default: .max] <= 2 * cost, "\(name): \(small) and \(large)")
        }
        for name in ["a deletion", "an edit"] { #expect(large[name, default: .max] < 64, "\(name)") }
    }
}
