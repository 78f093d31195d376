import ChatModel
import ClusterModel

/// Posts an event to a webhook once more.
package struct RedeliverEvent: ChannelCommand {
    package static let kind = CommandKind.redeliverEvent
    package static var introducedIn: FeatureVersion { .third }

    package let event: MessageID
    package let eventKind: EventKind
    package let hook: HookID
    package let actor: Principal
    package var channel: ChannelID { self.event.channel }

    package init(_ event: MessageID, _ eventKind: EventKind, to hook: HookID, by actor: Principal) {
        self.event = event
        self.eventKind = eventKind
        self.hook = hook
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.event)
        writer.write(self.eventKind)
        writer.write(self.hook)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.event = try reader.read()
        self.eventKind = try reader.read()
        self.hook = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.redeliver(self.event, self.eventKind, to: self.hook, self.actor, &effects)
    }
}
