import ChatModel
import ClusterModel

/// Makes an incoming webhook, or gives one another secret: the old one ends at the same place in the log.
package struct PutHook: ChannelCommand {
    package static let kind = CommandKind.putHook
    package static var introducedIn: FeatureVersion { .second }

    package let channel: ChannelID
    package let hook: HookID
    /// nil for a hook that is there and keeps its name.
    package let name: String?
    package let secret: Digest
    package let actor: Principal

    package init(_ channel: ChannelID, _ hook: HookID, name: String?, secret: Digest, by actor: Principal) {
        self.channel = channel
        self.hook = hook
        self.name = name
        self.secret = secret
        self.actor = actor
    }

    package var isWellFormed: Bool { self.name?.fits(1...FormLimits.displayNameBytesMax) ?? true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.hook)
        writer.write(self.name)
        writer.write(self.secret)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.hook = try reader.read()
        self.name = try reader.readOptionalText(max: WireLimits.name)
        self.secret = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.putHook(self.hook, self.name, self.secret, of: self.channel, self.actor, &effects)
    }
}
