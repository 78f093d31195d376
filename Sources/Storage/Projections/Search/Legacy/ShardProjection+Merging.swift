import GRDB

extension ShardProjection {
    /// FTS5 keeps the words of deleted messages until all its segments are merged into one.
    ///
    /// - Parameters:
    ///   - pages: written by each step, about.
    ///   - between: called between steps, for tests.
    /// - Returns: how many steps it took. Beside writes that never end there is always something to merge: what took many more
    ///   steps than the file has pages goes on the next time.
    @discardableResult
    func forgetErasedWords(pages: Int, between: () throws -> Void = {}) throws -> Int {
        var steps = 0
        // On the writer: a shard that nobody reads needs no reader for this. Without a change nothing is written.
        let (found, stepsMax) = try self.maintain { db in
            guard try SearchLayout.read(db).usesLegacy else { return (Int64?.none, 0) }
            let pagesOfAll = try Int.fetchOne(db, sql: "PRAGMA page_count") ?? 0
            return (try SearchTodo.count(of: .indexHoldsErased, db), 16 + 2 * pagesOfAll / max(pages, 1))
        }
        guard let noted = found else { return 0 }
        var hasWork = true
        while hasWork {
            guard steps < stepsMax else { return steps }
            hasWork = try self.mergeSegments(pages: pages, isFirst: steps == 0)
            steps += 1
            try between()
        }
        try self.change { db in
            try SearchTodo.note(.logHoldsErased, db)
            // What was erased meanwhile may stand in segments that were not there at the first step: the next time.
            guard try SearchTodo.count(of: .indexHoldsErased, db) == noted else { return }
            try SearchTodo.remove(.indexHoldsErased, db)
        }
        return steps
    }

    /// - Parameter isFirst: takes all segments. Later steps go on with them.
    /// - Returns: whether there was something to do.
    private func mergeSegments(pages: Int, isFirst: Bool) throws(ProjectionError) -> Bool {
        try self.change { db in
            let before = db.totalChangesCount
            try db.cachedStatement(sql: "INSERT INTO search (search, rank) VALUES ('merge', ?)")
                .execute(arguments: [isFirst ? -pages : pages])
            // The statement itself counts as one change.
            return db.totalChangesCount - before > 1
        }
    }
}
