import ChatModel
import ClusterModel

/// A webhook that can post into one of the shard's channels that the viewer sees, without its secret. Since data version 5.
package struct FindHookAuthor: Query {
    package static let kind = QueryKind.hookAuthor
    package static var result: AnswerCase<HookRecord?> { .optional() }

    package let shard: ShardID
    package let hook: HookID
    package let viewer: Principal
    package var shardKey: ShardKey { .shard(self.shard) }

    package init(_ shard: ShardID, _ hook: HookID, viewer: Principal) {
        self.shard = shard
        self.hook = hook
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.hook)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        self.hook = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<HookRecord?> {
        .answer(self.incoming(in: machine) ?? self.outgoing(in: machine))
    }

    private func incoming(in machine: ShardMachine) -> HookRecord? {
        for (channel, hooks) in machine.hooks {
            guard var hook = hooks.first(where: { $0.id == self.hook }) else { continue }
            hook.secret = .zero
            return machine.visible(channel, to: self.viewer) == nil ? nil : hook
        }
        return nil
    }

    private func outgoing(in machine: ShardMachine) -> HookRecord? {
        let (place, isPresent) = machine.hookQueues.place(of: self.hook, by: \.hook.id)
        guard isPresent else { return nil }
        let hook = machine.hookQueues[place].hook
        let isSeen = hook.channels?.contains { machine.visible($0, to: self.viewer) != nil }
        guard hook.postsAnswers, isSeen ?? (self.viewer.role > .guest) else { return nil }
        return HookRecord(
            id: hook.id, name: hook.name, createdBy: hook.createdBy, createdAt: hook.createdAt, secret: .zero)
    }
}
