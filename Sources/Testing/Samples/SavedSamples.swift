import ChatMachine
import ChatModel
import ClusterModel

extension ValueGenerator {
    /// Saved messages, replies that are also in the channel, and earlier replies.
    static var savedSamples: [Sample] {
        let channel = ChannelID(high: 0x0101_0101_0101_0101, low: 0x0101_0101_0101_0101)
        let person = UserID(high: 0x0202_0202_0202_0202, low: 0x0202_0202_0202_0202)
        let session = SessionID(high: 0x0303_0303_0303_0303, low: 0x0303_0303_0303_0303)
        let message = MessageID(channel: channel, seq: 4)
        let viewer = Principal(user: person, role: .member, session: session)
        return [
            Sample("setSaved", SetSaved(person, message, isSaved: true)),
            Sample("saved", ListSaved(person)),
            Sample("saved", QueryAnswer.saved([SavedMessage(message, at: Timestamp(milliseconds: 5))])),
            Sample("savedUpdated", UserNotice.savedUpdated(message, isSaved: true)),
            Sample("earlierReplies", GetEarlierReplies(message, viewer: viewer, before: 9, limit: 6)),
            Sample("alsoInChannel", MessageContent(text: "a", clientID: nil, thread: message, isAlsoInChannel: true)),
        ]
    }
}
