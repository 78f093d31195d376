import ChatMachine
import ChatModel
import ClusterModel
import Foundation
import GRDB
import Synchronization
import Testing

@testable import Projections

@Suite struct ChecksumTests {
    private static let texts = (2...301).map { "message \($0) " + String(repeating: "word\($0 % 17) ", count: 20) }

    /// One run for each message, and everything in the main file.
    private func filled(_ folder: Folder, checksums: Bool = true, batch: Int = 1) throws -> Shard {
        try ShardProjection.open(path: folder.file, shard: ShardID(1), checksums: checksums).close()
        var shard = try folder.shard([])
        for (number, text) in Self.texts.enumerated() {
            shard.post(text, key: "k\(number)")
            if (number + 1) % batch == 0 { try shard.write() }
        }
        while try shard.projection.index() {}
        _ = try shard.projection.checkpoint()
        return shard
    }

    private func change(_ path: String, _ body: (inout Data) throws -> Void) throws {
        var data = try Data(contentsOf: URL(fileURLWithPath: path))
        try body(&data)
        let file = try FileHandle(forWritingTo: URL(fileURLWithPath: path))
        try file.write(contentsOf: data)
        try file.truncate(atOffset: UInt64(data.count))
        try file.close()
    }

    private func damageRun(of seq: Int, in shard: Shard) throws {
        let pages = try shard.projection.read {
            try Int.fetchAll($0, sql: "SELECT pageno FROM dbstat WHERE name = 'run'")
        }
        try shard.projection.close()
        try self.change(shard.projection.path) { data in
            let found = pages.compactMap {
                data.range(of: Data("message \(seq) ".utf8), in: ($0 - 1) * 4096..<$0 * 4096)
            }
            data[try #require(found.last).lowerBound] ^= 1
        }
    }

    private func digest(_ projection: ShardProjection, step: Int = 5_000) throws -> [UInt8] {
        let scrub = try projection.beginScrub()
        for _ in 0..<10_000 { if let digest = try scrub.step(bytes: step) { return digest } }
        throw ProjectionError.storage(path: "", detail: "the scrub does not end")
    }

    private func isCorrupt(_ work: () throws -> Void) -> Bool {
        do { try work() } catch ProjectionError.corrupt { return true } catch { return false }
        return false
    }

    @Test func `a flipped bit in any page, or in any byte of the header, is found`() throws {
        let folder = try Folder()
        try self.filled(folder, batch: 30).projection.close()
        let whole = try Data(contentsOf: URL(fileURLWithPath: folder.file))
        let offsets = Array(0..<100) + Array(4080..<4096) + (1..<whole.count / 4096).map { $0 * 4096 + $0 * 331 % 4096 }
        for offset in offsets {
            try FileWork.removeDatabase(folder.file)
            var damaged = whole
            damaged[offset] ^= offset == 20 ? 16 : 1 << UInt8(offset % 8)
            try damaged.write(to: URL(fileURLWithPath: folder.file))
            #expect(
                self.isCorrupt { _ = try self.digest(Shard(folder.file).projection, step: 1 << 20) }, "byte \(offset)")
        }
    }

    @Test(arguments: ["swap", "zero", "cut"])
    func `misplaced, zeroed and missing pages are found`(fault: String) throws {
        let folder = try Folder()
        try self.filled(folder, batch: 30).projection.close()
        try self.change(folder.file) { data in
            let (one, other) = (data.count - 8192..<data.count - 4096, data.count - 4096..<data.count)
            switch fault {
            case "swap": data.replaceSubrange(one, with: data[other])
            case "zero": data.resetBytes(in: one)
            default: data.removeLast(5_000)
            }
        }
        #expect(self.isCorrupt { _ = try self.digest(Shard(folder.file).projection) })
    }

    @Test func `a snapshot of a damaged file names that file and the damage`() throws {
        let folder = try Folder()
        try self.damageRun(of: 150, in: self.filled(folder))
        let projection: ShardProjection = try ShardProjection.open(
            path: folder.file, shard: ShardID(1), checksums: true)
        let expected = ProjectionError.corrupt(path: folder.file, detail: "database disk image is malformed")
        #expect(throws: expected) { try projection.snapshot(to: folder.path + "/copy") }
    }

    @Test func `SQLite recovers a WAL whose pages have checksums`() throws {
        let (folder, crashed) = (try Folder(), try Folder())
        var shard = try self.filled(folder, batch: 100)
        // More than the cache holds, so that pages are written twice in one transaction.
        for number in 0..<400 { shard.post("late \(number) " + String(repeating: "x", count: 9_000)) }
        try shard.write()
        #expect(try FileWork.length(folder.file + "-wal") > 3 << 20)
        for suffix in ["", "-wal"] {
            try FileManager.default.copyItem(atPath: folder.file + suffix, toPath: crashed.file + suffix)
        }
        let again = try Shard(crashed.file)
        #expect(again.machine == shard.machine)
        #expect(try self.digest(again.projection, step: 1 << 20) == self.digest(shard.projection, step: 1 << 20))
    }

    @Test func `damage to any frame of a checkpointed WAL loses nothing`() throws {
        let (folder, crashed) = (try Folder(), try Folder())
        var shard = try folder.shard([])
        for text in Self.texts.prefix(3) {
            shard.post(text)
            try shard.write()
        }
        let wal = try Data(contentsOf: URL(fileURLWithPath: folder.file + "-wal"))
        _ = try shard.projection.checkpoint()
        let digest = try self.digest(shard.projection, step: 1 << 20)
        let frames = stride(from: 32, to: wal.count, by: 24 + 4096)
        #expect(frames.underestimatedCount > 20)
        for frame in frames {
            try FileWork.removeDatabase(crashed.file)
            try FileManager.default.copyItem(atPath: folder.file, toPath: crashed.file)
            var damaged = wal
            damaged[frame + 2_000] ^= 1
            try damaged.write(to: URL(fileURLWithPath: crashed.file + "-wal"))
            let again = try Shard(crashed.file)
            #expect(try self.digest(again.projection, step: 1 << 20) == digest, "frame at \(frame)")
            try again.projection.close()
        }
    }

    @Test func `the digest depends on content, and not on batches, steps or checksums`() throws {
        let (one, other) = (try Folder(), try Folder())
        var (single, batched) = (try self.filled(one), try self.filled(other, checksums: false, batch: 100))
        let deletion = DeleteMessage(MessageID(channel: general, seq: 40), asModerator: false, by: actor(1), nil)
        single.apply(deletion)
        batched.apply(deletion)
        try single.write()
        try batched.write()
        let digest = try self.digest(single.projection)
        #expect(try self.digest(batched.projection, step: 1 << 20) == digest)
        try batched.projection.damage("UPDATE run SET body = CAST(replace(body, 'message 77', 'message 78') AS BLOB)")
        #expect(try self.digest(batched.projection) != digest)
    }

    @Test func `a scrub hashes the state at its start, while writes go on`() throws {
        let folder = try Folder()
        var shard = try self.filled(folder, batch: 50)
        let before = try self.digest(shard.projection)
        let scrub = try shard.projection.beginScrub()
        var digest: [UInt8]?
        for number in 0..<1_000 where digest == nil {
            shard.post("meanwhile \(number)")
            try shard.write()
            digest = try scrub.step(bytes: 20_000)
        }
        #expect(digest == before)
    }

    @Test func `a file gains checksums while it is written and read, and keeps its search index`() async throws {
        let folder = try Folder()
        var shard = try self.filled(folder, checksums: false, batch: 10)
        let projection = shard.projection
        #expect(!projection.hasChecksums)
        let conversion = Task.detached { try projection.addChecksums() }
        var count = Self.texts.count
        while !projection.hasChecksums, count < 5_000 {
            shard.post("during \(count)")
            try shard.write()
            count += 1
            #expect(try projection.history(general, .newest, limit: 1).first?.id.seq == UInt64(count + 1))
            await Task.yield()
        }
        try await conversion.value
        #expect(projection.indexLag.rows == count - Self.texts.count)
        #expect(try Shard(folder.file).machine == shard.machine)
        #expect(try projection.read { try Int.fetchOne($0, sql: "SELECT last_seq FROM channel") } == count + 1)
        _ = try self.digest(projection)
        while try projection.index() {}
        #expect(try projection.count(of: "search_entry") == count)
        #expect(try projection.isIndexExact())
    }

    @Test func `neither a snapshot nor a base copies damage`() throws {
        let folder = try Folder()
        let shard = try self.filled(folder, batch: 10)
        let files = ShardFolder(directory: folder.path)
        try ShardProjection.verify(
            snapshot: files.outgoing(of: ShardID(1)), of: ShardID(1), as: try files.makeOutgoing(shard.projection))
        _ = try files.makeBase(shard.projection)
        for path in [files.outgoing(of: ShardID(1)), files.base(of: ShardID(1))] {
            #expect(try Shard(path).projection.hasChecksums)
        }
        try self.damageRun(of: 100, in: shard)
        let damaged = try ShardProjection.open(path: folder.file, shard: ShardID(1))
        #expect(self.isCorrupt { _ = try files.makeOutgoing(damaged) })
        #expect(self.isCorrupt { _ = try files.makeBase(damaged) })
    }

    @Test(arguments: [2, 150, 301])
    func `a salvage refuses only the damaged events, and the channel goes on after its true end`(seq: Int) throws {
        let folder = try Folder()
        try self.damageRun(of: seq, in: try self.filled(folder))
        let files = ShardFolder(directory: folder.path)
        let gaps = try files.salvage(ShardID(1)).gaps.events
        try files.switchToSalvaged(ShardID(1))
        let lost = try #require(gaps.first).seqs
        #expect(gaps.count == 1 && lost.contains(UInt64(seq)) && lost.count < 25)

        var shard = try Shard(folder.file)
        #expect(shard.projection.gaps.events == gaps && shard.machine.head(of: general) == 301)
        shard.now = shard.machine.clock
        shard.post("after")
        try shard.write()
        while try shard.projection.index() {}
        for (seq, text) in zip(UInt64(2)..., Self.texts + ["after"]) {
            var events: [DurableEvent] = []
            let isRefused = self.isCorrupt { events = try shard.projection.events(general, after: seq - 1, limit: 1) }
            #expect(isRefused == lost.contains(seq))
            if case .messageCreated(let content)? = events.first?.body { #expect(content.text == text) }
        }
        #expect(self.isCorrupt { _ = try files.makeBase(shard.projection) })
    }

    @Test func `a salvage with the running machine restores that machine's rules`() throws {
        let folder = try Folder()
        var live = try self.filled(folder)
        try self.damageRun(of: 150, in: live)
        let files = ShardFolder(directory: folder.path)
        #expect(try files.salvage(ShardID(1)).gaps.events.map(\.isExact) == [false])
        #expect(try files.salvage(ShardID(1), SalvagePlan(live: live.machine)).gaps.events.map(\.isExact) == [true])
        try files.switchToSalvaged(ShardID(1))
        var salvaged = try Shard(folder.file)
        salvaged.now = live.now
        let deletion = DeleteMessage(MessageID(channel: general, seq: 150), asModerator: false, by: actor(1), nil)
        live.apply(deletion)
        salvaged.apply(deletion)
        try salvaged.write()
        #expect(salvaged.machine.stateHash == live.machine.stateHash && salvaged.machine.head(of: general) == 302)
    }

    @Test(arguments: [false, true])
    func `a salvage does not copy a run that cannot be decoded`(checksums: Bool) throws {
        let folder = try Folder()
        let shard = try self.filled(folder, checksums: checksums, batch: 10)
        try shard.projection.damage("UPDATE run SET body = substr(body, 2) WHERE id = \(EventRow.id(1, 12))")
        var gaps: [HistoryGap] = []
        let isRefused = self.isCorrupt {
            gaps = try ShardFolder(directory: folder.path).salvage(ShardID(1)).gaps.events
        }
        #expect(isRefused != checksums && gaps.map(\.seqs) == (checksums ? [12...21] : []))
    }

    @Test func `records that follow a trim stay, whatever the batches are`() throws {
        let key = ItemKey.of(MessageID(channel: general, seq: 5))
        let changes: [RowChange] = [
            .put(kind: .reaction, key: key, value: [1]), .trim(general, through: 9),
            .put(kind: .thread, key: key, value: [2]),
        ]
        let (one, other) = (try Folder(), try Folder())
        let (together, apart) = (try Shard.withHistory(one.file), try Shard.withHistory(other.file))
        try together.projection.write(changes, appliedIndex: LogIndex(102), stateHash: 1)
        for (index, change) in zip(UInt64(100)..., changes) {
            try apart.projection.write([change], appliedIndex: LogIndex(index), stateHash: 1)
        }
        #expect(try self.digest(together.projection) == self.digest(apart.projection))
    }

    @Test func `retention shortens a gap`() throws {
        let folder = try Folder()
        try self.damageRun(of: 150, in: try self.filled(folder))
        let files = ShardFolder(directory: folder.path)
        let lost = try #require(try files.salvage(ShardID(1)).gaps.events.first).seqs
        try files.switchToSalvaged(ShardID(1))
        let shard = try Shard(folder.file)
        try shard.projection.write(
            [.trim(general, through: lost.lowerBound)], appliedIndex: shard.index.next(), stateHash: 1)
        let first = try shard.projection.read { try Row.fetchOne($0, sql: "SELECT id, count FROM run ORDER BY id") }
        #expect(first?[0] == EventRow.id(1, lost.lowerBound + 1) && first?[1] == lost.count - 1)
    }
}
