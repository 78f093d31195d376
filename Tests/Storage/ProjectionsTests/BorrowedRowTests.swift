import ChatMachine
import ChatModel
import ClusterModel
import Foundation
import GRDB
import Testing

@testable import Projections

/// A file that is filled with another replica's rows equals one that was never damaged.
@Suite struct BorrowedRowTests {
    private static let shardID: ShardID = ShardID(1)
    private static let early: MessageID = MessageID(channel: general, seq: 301)
    private static let late: MessageID = MessageID(channel: general, seq: 901)

    /// Messages with odd seqs, each with a reaction. Replicas that write at other intervals have other runs.
    private func replica(_ folder: Folder, writingEvery interval: UInt64 = 1_000) throws -> Shard {
        var shard: Shard = try folder.shard([])
        shard.apply(JoinChannel(general, by: actor(2)))
        for seq in stride(from: UInt64(3), to: 1_300, by: 2) {
            shard.post("message \(seq).")
            shard.apply(React(MessageID(channel: general, seq: seq), emoji: "👍", by: actor(2)))
            if seq % interval == 1 { try shard.write() }
        }
        try shard.write()
        return shard
    }

    /// Closes the file, and flips a bit in each leaf of the table that has one of these byte strings.
    private func damage(_ table: String, _ needles: [[UInt8]], in shard: Shard) throws {
        let leaves: [Int] = try shard.projection.read { (db: Database) throws -> [Int] in
            try Int.fetchAll(
                db, sql: "SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf'", arguments: [table])
        }
        _ = try shard.projection.checkpoint()
        try shard.projection.close()
        let file: URL = URL(fileURLWithPath: shard.projection.path)
        var data: Data = try Data(contentsOf: file)
        let hit: [Int] = leaves.filter { (leaf: Int) -> Bool in
            let page: Range<Int> = ((leaf - 1) * 4096)..<(leaf * 4096)
            return needles.contains { data.range(of: Data($0), in: page) != nil }
        }
        try #require(!hit.isEmpty)
        for leaf in hit { data[leaf * 4096 - 20] ^= 1 }
        try data.write(to: file)
    }

    /// An interior page may have one of the two keys.
    private func reactions(_ message: MessageID) -> [[UInt8]] {
        let next: MessageID = MessageID(channel: general, seq: message.seq + 2)
        return [
            [UInt8(RecordKind.reaction.rawValue)] + ItemKey.of(message),
            [UInt8(RecordKind.reaction.rawValue)] + ItemKey.of(next),
        ]
    }

    /// - Returns: the holes that the lender could not fill.
    private func fill(
        _ holes: [MergedCopy.Hole], of copy: MergedCopy, _ own: Shard, from lender: Shard, in folder: Folder
    ) throws -> [MergedCopy.Hole] {
        let files: ShardFolder = ShardFolder(directory: folder.path)
        var left: [MergedCopy.Hole] = []
        for hole in holes {
            var rest: RowSpan? = hole.span
            while let span = rest, let sent = try files.lend(span, of: Self.shardID, lender.projection.changes) {
                let lent: LentRows = try LentRows(encoded: sent.encoded)
                guard try copy.take(lent, for: span, own.projection.changes) else { break }
                rest = lent.rest(of: span)
            }
            if rest != nil { left.append(hole) }
        }
        return left
    }

    private func repair(_ own: Shard, in folder: Folder, from lender: Shard, in other: Folder) throws -> FileGaps {
        let files: ShardFolder = ShardFolder(directory: folder.path)
        let copy: MergedCopy = try files.beginMerge(of: Self.shardID)
        var left: [MergedCopy.Hole] = try self.fill(copy.holes, of: copy, own, from: lender, in: other)
        left += try self.fill(try copy.missingEvents(), of: copy, own, from: lender, in: other)
        let result: SalvageResult = try copy.finish(leaving: left, SalvagePlan())
        try files.switchToSalvaged(Self.shardID)
        return result.gaps
    }

    /// What a scrub compares.
    private func digest(_ projection: ShardProjection) throws -> [UInt8] {
        let scrub: any ProjectionScrub = try projection.beginScrub()
        while true {
            if let digest = try scrub.step(bytes: 1 << 20) { return digest }
        }
    }

    @Test(arguments: ["reactions", "members", "messages", "all messages"])
    func `a replica is repaired by one that is damaged elsewhere`(part: String) throws {
        let (folder, other): (Folder, Folder) = (try Folder(), try Folder())
        let (own, lender): (Shard, Shard) = (try self.replica(folder), try self.replica(other, writingEvery: 14))
        let whole: [UInt8] = try self.digest(own.projection)
        let members: [UInt8] = [UInt8(RecordKind.member.rawValue)] + ItemKey.of(general)
        switch part {
        case "reactions": try self.damage("record", self.reactions(Self.early), in: own)
        case "members": try self.damage("record", [members], in: own)
        case "messages": try self.damage("run", [Array("message 301.".utf8)], in: own)
        default: try self.damage("run", [Array("message".utf8)], in: own)
        }
        try self.damage("record", self.reactions(Self.late), in: lender)
        #expect(try self.repair(own, in: folder, from: lender, in: other).isEmpty)
        #expect(try self.digest(try Shard(folder.file).projection) == whole)
    }

    @Test(arguments: [true, false], [true, false])
    func `rows of another index count only if they have not changed between the two`(
        isLenderAhead: Bool, hasChanged: Bool
    ) throws {
        let (folder, other): (Folder, Folder) = (try Folder(), try Folder())
        var own: Shard = try self.replica(folder)
        var lender: Shard = try self.replica(other)
        let reaction: React = React(hasChanged ? Self.early : Self.late, emoji: "🎉", by: actor(1))
        if isLenderAhead {
            lender.apply(reaction)
            try lender.write()
        } else {
            own.apply(reaction)
            try own.write()
        }
        let whole: [UInt8] = try self.digest(own.projection)
        try self.damage("record", self.reactions(Self.early), in: own)
        let gaps: FileGaps = try self.repair(own, in: folder, from: lender, in: other)
        #expect(gaps.isEmpty == !hasChanged)
        if !hasChanged { #expect(try self.digest(try Shard(folder.file).projection) == whole) }
    }

    @Test func `a message that was deleted here does not return from a replica that is behind`() throws {
        let (folder, other): (Folder, Folder) = (try Folder(), try Folder())
        var own: Shard = try self.replica(folder)
        let lender: Shard = try self.replica(other)
        own.apply(DeleteMessage(Self.early, asModerator: false, by: actor(1)))
        try own.write()
        try self.damage("run", [Array("message 299.".utf8), Array("message 303.".utf8)], in: own)
        let gaps: FileGaps = try self.repair(own, in: folder, from: lender, in: other)
        #expect(gaps.events.contains { $0.seqs.contains(Self.early.seq) })
    }

    @Test func `a salvaged file lends none of its gaps, and only the gap that both have stays`() throws {
        let (folder, other): (Folder, Folder) = (try Folder(), try Folder())
        let (own, lender): (Shard, Shard) = (try self.replica(folder), try self.replica(other))
        try self.damage("record", self.reactions(Self.early) + self.reactions(Self.late), in: own)
        try self.damage("record", self.reactions(Self.late), in: lender)
        for path in [folder.path, other.path] {
            _ = try ShardFolder(directory: path).salvage(Self.shardID)
            try ShardFolder(directory: path).switchToSalvaged(Self.shardID)
        }
        let gaps: FileGaps = try self.repair(own, in: folder, from: lender, in: other)
        #expect(gaps.records.contains { $0.events.contains(Self.late) })
        #expect(!gaps.records.contains { $0.events.contains(Self.early) })
    }

    @Test(arguments: [false, true])
    func `a file is whole only with the held copies of its lost events`(isLenderSalvaged: Bool) throws {
        let (folder, other): (Folder, Folder) = (try Folder(), try Folder())
        let (own, lender): (Shard, Shard) = (try self.replica(folder), try self.replica(other))
        try self.damage("run", [Array("message 301.".utf8)], in: own)
        try lender.projection.close()
        let hold: [RowChange] = [RowChange.hold(general, seqs: Self.early.seq...Self.early.seq)]
        for (place, isSalvaged) in [(folder, true), (other, isLenderSalvaged)] {
            if isSalvaged {
                _ = try ShardFolder(directory: place.path).salvage(Self.shardID)
                try ShardFolder(directory: place.path).switchToSalvaged(Self.shardID)
            }
            let file: ShardProjection = try ShardProjection.open(path: place.file, shard: Self.shardID)
            try file.write(hold, appliedIndex: file.appliedIndex.next(), stateHash: 1)
            try file.close()
        }
        let gaps: FileGaps = try self.repair(own, in: folder, from: lender, in: other)
        #expect(gaps.events.isEmpty && gaps.isEmpty == !isLenderSalvaged)
    }

    @Test func `the journal forgets each kind by itself, and then reports a change`() {
        func span(_ kind: RecordKind) -> RowSpan {
            RowSpan(RowSpan.Table.record, kind.rawValue, MessageOverlay.keys(general, 1...10))
        }
        var journal: ChangeJournal = ChangeJournal(after: LogIndex(5), stateHash: 55)
        journal.note(RowChange.trim(general, through: 3), at: LogIndex(6))
        for number in 1...UInt64(ChangeJournal.rangesMax) {
            let key: [UInt8] = ItemKey.of(MessageID(channel: general, seq: number * 256))
            journal.note(RowChange.delete(kind: .follow, key: key), at: LogIndex(6 + number))
        }
        #expect(journal.unchangedSince(span(.member)) == LogIndex(5))
        #expect(journal.unchangedSince(span(.reaction)) == LogIndex(6))
        #expect(journal.unchangedSince(span(.follow)) > LogIndex(6))

        let closed: RowValidity = RowValidity(of: span(.member), at: LogIndex(4), stateHash: 55, nil)
        #expect(closed.meets(RowValidity(of: span(.member), at: LogIndex(900), stateHash: 99, journal)))
        #expect(!closed.meets(RowValidity(of: span(.reaction), at: LogIndex(900), stateHash: 99, journal)))
    }
}
