import GRDB

// What was erased goes from the index and from the file's log too.

extension ShardProjection {
    /// Makes room and forgets for good what was erased: work for a thread that nobody waits for, before a checkpoint. In
    /// transactions of some milliseconds, so that the shard's rows go on between them.
    ///
    /// Erasing for good takes room before it gives some. On a full disk it is left for a later time, which its marks remind
    /// of: the checkpoint behind it lets the shard's log be cut, and that is where room comes from.
    package func tidy() throws(ProjectionError) {
        do {
            try self.indexWhatWasErased()
            try self.forgetErasedWords(pages: Self.pagesMergedAtOnce)
            try self.giveBackPages()
        } catch {
            let error = ProjectionError(error, path: self.path)
            guard case .diskFull = error else { throw error }
        }
    }

    /// Whether something of what was erased may still be in the file, its index or its log: it is tidied again then.
    package func holdsErased() throws(ProjectionError) -> Bool {
        // What is not indexed yet may take words out of the index.
        guard !self.isIndexBehind else { return true }
        return try self.maintain { db in
            try SearchTodo.has(.logHoldsErased, db) || SearchTodo.has(.indexHoldsErased, db)
        }
    }

    /// Steps of the index that are waited for.
    private static let tidyStepsMax = 4
    private static let pagesMergedAtOnce = 512
    /// Pages at the end of the file that are given back at once: some tens of milliseconds.
    private static let pagesGivenBackMax = 8_000

    /// Nearly always there is nothing left to do: steps follow every write.
    private func indexWhatWasErased() throws(ProjectionError) {
        guard self.isIndexBehind, try self.maintain({ db in try SearchTodo.has(.logHoldsErased, db) }) else { return }
        for _ in 0..<Self.tidyStepsMax where try !self.indexStep() { return }
    }

    /// What was trimmed or erased leaves free pages. A few are kept for what comes next.
    private func giveBackPages() throws(ProjectionError) {
        try self.maintain { db in
            let free = try Int.fetchOne(db, sql: "PRAGMA freelist_count") ?? 0
            guard free > 256 else { return }
            try db.execute(sql: "PRAGMA incremental_vacuum(\(min(free, Self.pagesGivenBackMax)))")
        }
    }

    /// After a checkpoint SQLite's WAL still holds its frames, which may have erased text or get damaged. It is emptied,
    /// unless somebody reads just now: then at the next checkpoint.
    func emptyLog() throws(ProjectionError) {
        try self.maintain { db in
            guard try db.emptyWAL(), try SearchTodo.has(.logHoldsErased, db) else { return }
            // Cached pages keep the stale copies that the file is rid of, and would bring them into the WAL again.
            try db.execute(sql: "PRAGMA shrink_memory")
            guard try !SearchTodo.has(.indexHoldsErased, db) else { return }
            try WALBase.stamp(self.appliedIndex, db)
            try SearchTodo.remove(.logHoldsErased, db)
        }
    }
}
