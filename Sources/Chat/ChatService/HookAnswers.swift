import ChatModel

/// What a receiver's answer says in the channel.
package enum AnswerContent: Hashable, Sendable {
    /// It is no JSON object with a text, as most answers.
    case nothing
    case message(MessageContent)
    /// Why it can not be posted, in a sentence for the hook's owner.
    case unusable(String)
}

/// Reads the answer to an event that a webhook was sent.
package typealias HookAnswerReader = @Sendable ([UInt8], OutgoingHook, DurableEvent) async -> AnswerContent
