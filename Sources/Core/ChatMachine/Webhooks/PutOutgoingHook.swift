import ChatModel
import ClusterModel

/// Makes an outgoing webhook, or puts another form of it in the place of the one before.
package struct PutOutgoingHook: DirectoryCommand {
    package static let kind = CommandKind.putOutgoingHook
    package static var introducedIn: FeatureVersion { .third }

    package let hook: OutgoingHook
    package let actor: Principal

    package init(_ hook: OutgoingHook, by actor: Principal) {
        self.hook = hook
        self.actor = actor
    }

    package var isWellFormed: Bool { self.hook.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hook = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.putOutgoingHook(self.hook, self.actor, &effects)
    }
}
