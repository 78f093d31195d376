import ChatModel
import ClusterModel

/// Ends an incoming webhook: nothing is posted by it from this place in the log on.
package struct RemoveHook: ChannelCommand {
    package static let kind = CommandKind.removeHook
    package static var introducedIn: FeatureVersion { .second }

    package let channel: ChannelID
    package let hook: HookID
    package let actor: Principal

    package init(_ channel: ChannelID, _ hook: HookID, by actor: Principal) {
        self.channel = channel
        self.hook = hook
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.hook)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.hook = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.removeHook(self.hook, of: self.channel, self.actor, &effects)
    }
}
