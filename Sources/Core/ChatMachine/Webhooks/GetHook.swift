import ChatModel
import ClusterModel

/// The incoming webhook that has a secret, given by its hash.
package struct GetHook: ChannelQuery {
    package static let kind = QueryKind.hook
    package static var result: AnswerCase<HookRecord> { .hook }

    package let channel: ChannelID
    package let secret: Digest

    package init(_ channel: ChannelID, secret: Digest) {
        self.channel = channel
        self.secret = secret
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.secret)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.secret = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard let hook = machine.hook(of: self.channel, self.secret) else { throw .notFound }
        return .answer(hook)
    }
}
