import ChatModel
import ClusterModel

/// The bytes of each account's files in one shard. Only nodes ask this. Since data version 7.
package struct ListUploaders: Query {
    package static let kind: QueryKind = .uploaders
    package static var result: AnswerCase<[Uploader]> { .list() }

    package let shard: ShardID
    /// Empty for everybody.
    package let users: [UserID]

    package var shardKey: ShardKey { .shard(self.shard) }

    package init(in shard: ShardID, among users: [UserID]) {
        self.shard = shard
        self.users = users
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.users)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(in: try reader.read(), among: try reader.readArray(bytesEach: 16))
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        let users = self.users.isEmpty ? machine.files.usage.keys.sorted() : self.users
        return .answer(users.map { Uploader($0, bytes: machine.fileBytes(of: $0)) }.filter { $0.bytes > 0 })
    }
}

package struct Uploader: Hashable, Sendable, Wire {
    package let user: UserID
    package let bytes: UInt64

    package init(_ user: UserID, bytes: UInt64) {
        self.user = user
        self.bytes = bytes
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.writeVariable(self.bytes)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), bytes: try reader.readVariable())
    }
}
