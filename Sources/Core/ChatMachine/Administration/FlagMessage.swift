import ChatModel
import ClusterModel

/// Reports a message to the moderators. The same reporter's second flag is the first one.
package struct FlagMessage: MessageCommand {
    package static let kind = CommandKind.flagMessage
    package static var result: ResultCase<FlagID> { .flagged }

    package let message: MessageID
    package let reason: String
    package let excerpt: String
    package let actor: Principal

    package init(_ message: MessageID, reason: String, excerpt: String, by actor: Principal) {
        self.message = message
        self.reason = reason
        self.excerpt = excerpt
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.reason.fits(1...FormLimits.reasonBytesMax) && self.excerpt.fits(0...FormLimits.excerptBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.reason)
        writer.write(self.excerpt)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.reason = try reader.read(String.self, max: WireLimits.text)
        self.excerpt = try reader.read(String.self, max: WireLimits.text)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> FlagID {
        try machine.flagMessage(self.message, self.reason, self.excerpt, self.actor, &effects)
    }
}
