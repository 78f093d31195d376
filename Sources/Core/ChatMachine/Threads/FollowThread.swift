import ChatModel
import ClusterModel

package struct FollowThread: MessageCommand {
    package static let kind = CommandKind.followThread
    package static var result: ResultCase<(summary: ThreadSummary, state: ThreadState)> { .thread }

    package let message: MessageID
    package let isFollowing: Bool
    package let actor: Principal

    package init(_ message: MessageID, isFollowing: Bool, by actor: Principal) {
        self.message = message
        self.isFollowing = isFollowing
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.isFollowing)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.isFollowing = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Answer {
        try machine.followThread(self.message, self.isFollowing, self.actor, &effects)
    }
}
