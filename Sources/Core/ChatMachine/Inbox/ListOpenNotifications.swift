import ChatModel
import ClusterModel

/// The entries of an inbox that may be unread. `FindSettled` decides which of them are.
package struct OpenNotifications: Hashable, Sendable {
    /// Newest first.
    package let records: [NotificationRecord]
    /// For `SettleNotifications`. Nil before data version 7.
    package let generation: UInt64?

    package init(records: [NotificationRecord], generation: UInt64?) {
        self.records = records
        self.generation = generation
    }
}

extension OpenNotifications: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.records)
        writer.write(number: self.generation)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(records: try reader.readArray(), generation: try reader.readOptionalNumber())
    }
}

/// Since data version 7.
package struct ListOpenNotifications: UserQuery {
    package static let kind: QueryKind = .openNotifications
    package static var result: AnswerCase<OpenNotifications> { .value() }

    package let user: UserID

    package init(_ user: UserID) { self.user = user }

    package func encode(into writer: inout ByteWriter) { writer.write(self.user) }
    package init(from reader: inout ByteReader) throws(WireError) { self.user = try reader.read() }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<OpenNotifications> {
        guard let inbox = machine.users[self.user]?.extras.inbox else { throw .notFound }
        let rows = OpenNotificationRows(
            user: self.user, numbers: inbox.open, generation: inbox.settled?.generation ?? 0)
        guard let first = rows.numbers.first, let last = rows.numbers.last else {
            return .answer(OpenNotifications(records: [], generation: rows.generation))
        }
        return .needsHistory(.items(rows.page(first...last), as: .openNotifications(rows)))
    }
}

/// The rows that `ListOpenNotifications` needs from the disk.
package struct OpenNotificationRows: Hashable, Sendable {
    /// Reading across a shorter gap is cheaper than another statement.
    private static let gapMax: UInt64 = 8

    let user: UserID
    /// Ascending.
    let numbers: [UInt64]
    let generation: UInt64

    /// Newest first. They leave out the settled entries between an old unread one and the new ones.
    package var pages: [ItemPage] {
        var runs: [ClosedRange<UInt64>] = []
        for number in self.numbers {
            let continues = runs.last.map { number - $0.upperBound <= Self.gapMax } ?? false
            let first = continues ? runs.removeLast().lowerBound : number
            runs.append(first...number)
        }
        return runs.reversed().map(self.page)
    }

    func page(_ numbers: ClosedRange<UInt64>) -> ItemPage {
        ItemPage(
            kind: .notification, from: ItemKey.of(self.user, numbers.lowerBound),
            to: ItemKey.of(self.user, numbers.upperBound + 1), limit: Int(ListNotifications.limitMax),
            isDescending: true)
    }

    func answer(_ rows: [ItemRow]) throws(WireError) -> OpenNotifications {
        var records: [NotificationRecord] = []
        for row in rows {
            let record = try NotificationRecord(encoded: row.value)
            if self.numbers.place(of: record.number, by: \.self).isPresent { records.append(record) }
        }
        return OpenNotifications(records: records, generation: self.generation)
    }
}
