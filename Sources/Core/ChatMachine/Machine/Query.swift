import ChatModel
import ClusterModel

/// Something that can be asked of a shard's state.
///
/// Each query is a type in a file of its own. Every query about a channel names its viewer and is decided on the same
/// state as the commands: no permission is cached anywhere else.
package protocol Query: Sendable {
    /// What a caller gets. Refusals are thrown.
    associatedtype Answer: Sendable

    /// Its number between nodes, for ever.
    static var kind: QueryKind { get }
    /// How its answer travels between nodes. A new query uses `.value()`, `.list()` or `.optional()`.
    static var result: AnswerCase<Answer> { get }
    /// Where it belongs.
    var shardKey: ShardKey { get }

    /// Writes what stands behind the number.
    func encode(into writer: inout ByteWriter)
    init(from reader: inout ByteReader) throws(WireError)

    /// Who may see what, and what of it the machine has itself.
    func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer>
}

/// What a machine finds for a query.
package enum QueryOutcome<Answer> {
    case answer(Answer)
    /// The viewer may; the projection, once it stands at `lastApplied` or later, has the rest.
    case needsHistory(HistoryRequest)
}

// MARK: Where queries belong

package protocol DirectoryQuery: Query {}
extension DirectoryQuery {
    package var shardKey: ShardKey { .directory }
}

package protocol UserQuery: Query {
    var user: UserID { get }
}
extension UserQuery {
    package var shardKey: ShardKey { .user(self.user) }
}

package protocol ChannelQuery: Query {
    var channel: ChannelID { get }
}
extension ChannelQuery {
    package var shardKey: ShardKey { .channel(self.channel) }
}

/// A query about one message.
package protocol MessageQuery: ChannelQuery {
    var message: MessageID { get }
}
extension MessageQuery {
    package var channel: ChannelID { self.message.channel }
}

/// A query about one file, whose id names the shard.
package protocol FileQuery: Query {
    var file: FileID { get }
}
extension FileQuery {
    package var shardKey: ShardKey { .shard(self.file.shard) }
}

// MARK: The binary form

extension ByteWriter {
    /// The number, then the query.
    package mutating func write(query: any Query) {
        self.write(type(of: query).kind)
        query.encode(into: &self)
    }
}

extension ByteReader {
    package mutating func readQuery() throws(WireError) -> any Query {
        let kind: QueryKind = try self.read()
        return try kind.type.init(from: &self)
    }
}
