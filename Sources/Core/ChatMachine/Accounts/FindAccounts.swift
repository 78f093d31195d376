import ChatModel
import ClusterModel

/// Sorted by user name, after `after`; the prefix is of the user name or of a word of the display name.
package struct FindAccounts: DirectoryQuery {
    package static let kind = QueryKind.accounts
    package static var result: AnswerCase<[AccountRecord]> { .accounts }

    package let prefix: String
    package let after: String
    package let limit: UInt32
    package let includesDeactivated: Bool

    package init(prefix: String, after: String, limit: UInt32, includesDeactivated: Bool) {
        self.prefix = prefix
        self.after = after
        self.limit = limit
        self.includesDeactivated = includesDeactivated
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.prefix)
        writer.write(self.after)
        writer.write(self.limit)
        writer.write(self.includesDeactivated)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.prefix = try reader.read(String.self, max: WireLimits.name)
        self.after = try reader.read(String.self, max: WireLimits.name)
        self.limit = try reader.read()
        self.includesDeactivated = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[AccountRecord]> {
        try machine.accountsAnswer(self.prefix, self.after, self.limit, self.includesDeactivated)
    }
}
