import ChatMachine
import ChatModel
import ClusterModel
import Failpoints
import Foundation
import GRDB
import Testing

@testable import Projections

/// A file of an earlier release gets the current search index while it is in use.
@Suite struct SearchMigrationTests {
    private static let count = 2 * SearchIndex.stepMax + 100

    /// Its index is whole, and its migration is about to begin.
    private static func converted(_ path: String) throws -> ShardProjection {
        let projection = try ShardProjection.open(path: path, shard: ShardID(1))
        var history = History()
        for number in 1...Self.count { history.post("oak qx\(number)zv", at: Int64(number) * 700) }
        try history.write(to: projection)
        try projection.indexAll()
        try projection.addChecksums()
        return projection
    }

    private static func message(_ seq: Int) -> MessageID { MessageID(channel: general, seq: UInt64(seq)) }

    private func seqs(_ word: String, _ projection: ShardProjection) throws -> [Int] {
        try projection.found(SearchRequest(word, limit: 3)).map { Int($0.message.id.seq) }
    }

    private func tables(_ projection: ShardProjection) throws -> [String] {
        try projection.read {
            try String.fetchAll($0, sql: "SELECT name FROM sqlite_schema WHERE name LIKE 'search%' ORDER BY name")
        }
    }

    @Test func `a file without checksums has only what earlier releases know`() throws {
        let folder = try Folder()
        let projection = try folder.projection(checksums: false)
        var history = History()
        let message = history.post("oak", at: 1)
        try history.write(to: projection)
        try projection.indexAll()
        history.edit(message, to: "elm")
        try history.write(to: projection)
        try projection.indexAll()
        try projection.purge()
        #expect(
            try self.tables(projection) == [
                "search", "search_config", "search_data", "search_idx", "search_todo", "searchable",
            ])
        #expect(try projection.count(of: "search_todo") == 0)
    }

    @Test func `searches are complete and erasures hold at every step`() throws {
        let folder = try Folder()
        let projection = try Self.converted(folder.file)
        var history = History()
        var progress = [projection.indexLag.rowsToMigrate]
        var layouts: Set<SearchLayout> = []
        for step in 1...30 where projection.wantsIndexing {
            layouts.insert(try projection.layout)
            // Both before and after the point that the migration has reached.
            for seq in [step, 4_000 + step] { history.delete(Self.message(seq)) }
            history.edit(Self.message(100 + step), to: "elm\(step)")
            try history.write(to: projection)
            #expect(try self.seqs("oak", projection) == [Self.count, Self.count - 1, Self.count - 2])
            #expect(try self.seqs("elm\(step)", projection) == [100 + step])
            #expect(try self.seqs("qx\(step)zv", projection) + self.seqs("qx\(100 + step)zv", projection) == [])
            if step == 2 || step == 4 {
                try projection.purge()
                // While FTS5's tables are being dropped, the checkpoint is repeated instead.
                #expect(try projection.holdsErased() == (step == 4))
                #expect(try step == 4 || !Folder.holds("qx2zv", in: folder.file))
            }
            try projection.index()
            progress.append(projection.indexLag.rowsToMigrate)
        }
        #expect(layouts == [.migrating, .dropping] && progress.first == Self.count && progress.last == 0)
        #expect(progress == progress.sorted(by: >) && Set(progress).count >= 4)
        #expect(
            try self.tables(projection) == [
                "search_block", "search_entry", "search_former", "search_key", "search_todo",
            ])
        try projection.purge()
        #expect(try !projection.holdsErased())
        for step in 1..<progress.count { #expect(try !Folder.holds("qx\(4_000 + step)zv", in: folder.file)) }
        #expect(try Folder.holds("qx3000zv", in: folder.file))
    }

    @Test func `a snapshot goes on with the migration, and a base or a rebuild skips it`() throws {
        let folder = try Folder()
        let projection = try Self.converted(folder.file)
        try projection.index()
        _ = try projection.snapshot(to: folder.path + "/snapshot.sqlite")
        _ = try projection.base(to: folder.path + "/base.sqlite")
        let (snapshot, base) = (try folder.projection("snapshot"), try folder.projection("base"))
        #expect(snapshot.indexLag.rowsToMigrate == projection.indexLag.rowsToMigrate)
        #expect(try self.seqs("qx7zv", snapshot) == [7])
        try projection.rebuildIndex()
        #expect(try [snapshot, base, projection].map { try $0.layout } == [.migrating, .postings, .dropping])
        for copy in [snapshot, base, projection] {
            try copy.indexAll()
            #expect(try copy.layout == .postings && copy.count(of: "search_entry") == Self.count)
            #expect(try self.seqs("qx7zv", copy) + self.seqs("qx4100zv", copy) == [7, 4_100])
        }
    }

    /// From SQLite 3.44 on, a scrub and the receiver of a snapshot run this check as part of `quick_check`.
    @Test func `a half-deleted FTS5 index does not look damaged`() throws {
        let folder = try Folder()
        let projection = try Self.converted(folder.file)
        var checks = 0
        for _ in 0..<30 where projection.wantsIndexing {
            try projection.index()
            guard try projection.layout == .dropping else { continue }
            let other = try DatabaseQueue(
                path: folder.file, configuration: ShardProjection.configuration(isReader: false))
            try other.write { try $0.execute(sql: "INSERT INTO search (search) VALUES ('integrity-check')") }
            try other.close()
            try projection.verify()
            checks += 1
        }
        #expect(try checks > 3 && projection.layout == .postings)
    }

    private static func crashFile(_ process: Int32) -> String {
        NSTemporaryDirectory() + "search-migration-\(process).sqlite"
    }

    @Test(.enabled(if: Failpoints.isCompiledIn))
    func `a process that is killed during the migration goes on where it was`() async throws {
        let file = Self.crashFile(getpid())
        defer {
            for suffix in ["", "-wal", "-shm"] { try? FileManager.default.removeItem(atPath: file + suffix) }
        }
        await #expect(processExitsWith: .signal(SIGKILL)) {
            Failpoints.install { _, _ in kill(getpid(), SIGKILL) }
            let projection = try SearchMigrationTests.converted(SearchMigrationTests.crashFile(getppid()))
            try projection.index()
            Failpoints.arm(.searchIndexBefore, .init(.crash, hit: 1))
            try projection.indexAll()
        }
        let projection = try ShardProjection.open(path: file, shard: ShardID(1))
        #expect(try projection.layout == .migrating && projection.count(of: "search_entry") == SearchIndex.stepMax)
        #expect(try self.seqs("qx4100zv", projection) == [4_100])
        try projection.indexAll()
        #expect(try projection.layout == .postings && projection.count(of: "search_entry") == Self.count)
        #expect(try self.seqs("qx4100zv", projection) == [4_100])
    }
}
