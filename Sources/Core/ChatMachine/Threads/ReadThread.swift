import ChatModel
import ClusterModel

package struct ReadThread: MessageCommand {
    package static let kind = CommandKind.readThread
    package static var result: ResultCase<(summary: ThreadSummary, state: ThreadState)> { .thread }

    package let message: MessageID
    package let seq: UInt64
    package let actor: Principal

    package init(_ message: MessageID, seq: UInt64, by actor: Principal) {
        self.message = message
        self.seq = seq
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.writeVariable(self.seq)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.seq = try reader.readVariable()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Answer {
        try machine.readThread(self.message, self.seq, self.actor, &effects)
    }
}
