import ChatModel
import ClusterModel

/// Adds a request that is sent only once, such as a command or a click, to the delivery log of a bot's subscription.
package struct RecordFailedCall: DirectoryCommand {
    package static let kind = CommandKind.recordFailedCall
    package static var introducedIn: FeatureVersion { .fourth }
    package static var awaitsEffects: Bool { false }

    /// The event that such a row names. No real event has this number.
    package static let event = MessageID(channel: .accounts, seq: 0)

    package let bot: UserID
    /// Says what was sent. It becomes the row's `answer`.
    package let label: String
    package let attempt: HookAttempt

    package init(_ bot: UserID, label: String, attempt: HookAttempt) {
        self.bot = bot
        self.label = label
        self.attempt = attempt
    }

    package var isWellFormed: Bool {
        self.label.fits(1...HookDelivery.answerBytesMax)
            && (self.attempt.failure ?? "").fits(0...HookAttempt.failureBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.bot)
        writer.write(self.label)
        writer.write(self.attempt)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), label: try reader.read(), attempt: try reader.read())
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        guard machine.subscription(of: self.bot) != nil else { throw .notFound }
        let row = HookDelivery(
            event: Self.event, kind: .messageCreated, attempts: [self.attempt], answer: self.label, next: nil)
        let report = HookReport(
            hook: HookID(subscriptionOf: self.bot), channel: .accounts, through: nil, deliveries: [row])
        machine.hooksDelivered([report], &effects)
    }
}
