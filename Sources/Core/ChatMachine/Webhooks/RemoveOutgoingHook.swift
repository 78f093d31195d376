import ChatModel
import ClusterModel

package struct RemoveOutgoingHook: DirectoryCommand {
    package static let kind = CommandKind.removeOutgoingHook
    package static var introducedIn: FeatureVersion { .third }

    package let hook: HookID
    package let actor: Principal

    package init(_ hook: HookID, by actor: Principal) {
        self.hook = hook
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hook = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.removeOutgoingHook(self.hook, self.actor, &effects)
    }
}
