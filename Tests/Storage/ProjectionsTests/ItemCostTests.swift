import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine
@testable import Projections

/// A response reads rows for its own size, and not for the size of its list.
@Suite struct ItemCostTests {
    /// - Returns: the rows that were read. The result must be that of the whole page.
    private func rowsRead(_ rows: [RowChange], _ page: ItemPage, as answer: ItemAnswer) throws -> Int {
        let folder = try Folder()
        let projection = try ShardProjection.open(path: folder.file, shard: ShardID(1))
        try projection.write(rows, appliedIndex: LogIndex(1), stateHash: 0)
        let (found, whole) = try projection.read { db in
            (
                try ShardProjection.answer(page, as: answer, db),
                try answer.answer(ShardProjection.items(page, db)) { _ in false }
            )
        }
        #expect(found.result == whole)
        try projection.close()
        return found.rowsRead
    }

    private func audit(_ count: UInt64, action: String?) throws -> Int {
        let rows: [RowChange] = (1...count).map { number in
            let note = AuditNote(
                actor: nil, action: number % 100 == 1 ? "rare" : "usual", target: "", details: [], at: .zero)
            return .keep(
                .audit, key: ItemKey.of(number), value: AuditEntry(number: number, note: note, after: .zero).encoded)
        }
        let page = ItemPage(
            kind: .audit, from: ItemKey.of(1), to: ItemKey.of(count + 1), limit: 10_000, isDescending: true)
        return try self.rowsRead(rows, page, as: .audit(AuditFilter(action: action), limit: 10))
    }

    private func files(_ count: UInt64, piecesEach: UInt16) throws -> Int {
        let chunks = [FileChunk(digest: Digest(words: (1, 2, 3, 4)), size: 10)]
        let rows: [RowChange] = (1...count).flatMap { file in
            (0..<piecesEach).map { number in
                .keep(
                    .filePiece, key: ItemKey.of(FileID(high: 9, low: file), piece: number),
                    value: FilePiece(number: number, tag: [], chunks: chunks).encoded)
            }
        }
        return try self.rowsRead(rows, ItemPage(piecesAfter: nil), as: .keptFiles(limit: 10))
    }

    private func inbox(_ count: UInt64, open: [UInt64]? = nil) throws -> Int {
        let rows: [RowChange] = (1...count).map { number in
            let record = NotificationRecord(
                number: number, kind: .mention, message: nil, actor: nil, text: "", at: .zero, isQuiet: false)
            return .keep(.notification, key: ItemKey.of(user(1), number), value: record.encoded)
        }
        let page = ItemPage(
            kind: .notification, from: ItemKey.of(user(1), 0), to: ItemKey.of(user(2), 0), limit: 1_000,
            isDescending: true)
        if let open {
            let wanted = OpenNotificationRows(user: user(1), numbers: open, generation: 0)
            return try self.rowsRead(rows, page, as: .openNotifications(wanted))
        }
        return try self.rowsRead(rows, page, as: .notifications(kind: nil, unreadOnly: false, limit: 10, unread: 1))
    }

    @Test func `a page of the audit log or the inbox reads as much at ten times the history`() throws {
        #expect(try [self.audit(300, action: nil), self.audit(3_000, action: nil)] == [22, 22])
        #expect(try [self.inbox(100), self.inbox(1_000)] == [22, 22])
    }

    @Test func `a count reads no settled entries between an old unread one and the new ones`() throws {
        #expect(try self.inbox(1_000, open: [3, 997, 999, 1_000]) == 5)
    }

    @Test func `a filter reads on until the page is full or the log ends`() throws {
        #expect(try self.audit(3_000, action: "rare") < 3_000)
        #expect(try self.audit(3_000, action: "absent") > 3_000)
    }

    @Test(arguments: [1, 2, 3, 22, 23] as [UInt16])
    func `a page of files has each as a whole, and reads as much at ten times the files`(piecesEach: UInt16) throws {
        #expect(try self.files(70, piecesEach: piecesEach) == self.files(700, piecesEach: piecesEach))
    }
}
