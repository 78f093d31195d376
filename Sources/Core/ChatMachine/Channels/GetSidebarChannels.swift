import ChatModel
import ClusterModel

/// As `GetOwnChannels`, with what a list of conversations shows beside each: who is in it, and when somebody wrote last.
package struct GetSidebarChannels: Query {
    package static let kind = QueryKind.sidebarChannels
    package static var result: AnswerCase<(channels: [ChannelView], unreadThreads: [MessageID])> { .sidebarChannels }

    private let own: GetOwnChannels

    /// - Parameter channels: all of one shard, at least one.
    package init(_ channels: [ChannelID], viewer: Principal) { self.own = GetOwnChannels(channels, viewer: viewer) }

    package var shardKey: ShardKey { self.own.shardKey }

    package func encode(into writer: inout ByteWriter) { self.own.encode(into: &writer) }
    package init(from reader: inout ByteReader) throws(WireError) { self.own = try GetOwnChannels(from: &reader) }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard case .answer(var answer) = try self.own.answer(from: machine) else { throw .invalid }
        for index in answer.channels.indices {
            answer.channels[index].side = machine.channels[answer.channels[index].channel.id]?.side
        }
        return .answer(answer)
    }
}

extension ChannelEntry {
    fileprivate var side: ChannelSide {
        ChannelSide(
            lastMessageAt: self.index.lastMainTime,
            people: self.record.type.isDirectOrGroup ? self.members.map(\.user) : [])
    }
}
