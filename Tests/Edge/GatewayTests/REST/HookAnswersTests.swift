import ChatModel
import ChatService
import ClusterModel
import Testing

@testable import AppsAPI
@testable import Gateway

@Suite struct HookAnswersTests {
    private static let hook = OutgoingHook(
        id: HookID(high: 1, low: 2), name: "ci", url: "https://ci.example/", events: EventKinds(.messageCreated),
        channels: nil, secret: "whsec_a", createdBy: UserID(high: 3, low: 3), createdAt: .zero)
    private static let channel = ChannelID(high: 4, low: 4)

    private static func read(_ answer: String, thread: UInt64? = nil) -> AnswerContent {
        let root = thread.map { MessageID(channel: Self.channel, seq: $0) }
        let event = DurableEvent(
            channel: Self.channel, seq: 7, at: .zero, actor: UserID(high: 3, low: 3),
            body: .messageCreated(MessageContent(text: "deploy", clientID: nil, thread: root)))
        return HookAnswers.read(Array(answer.utf8), of: Self.hook, to: event, accounts: .empty)
    }
    private static func message(_ answer: AnswerContent) -> MessageContent? {
        if case .message(let content) = answer { content } else { nil }
    }

    @Test func `a text becomes a message with the webhook's name`() throws {
        let content = try #require(Self.message(Self.read(#"{"text":"*on it* <!channel>"}"#)))
        #expect(content.text.hasPrefix("**on it**") && content.thread == nil && content.broadcast == nil)
        #expect(content.attachments.contains(#""name":"ci""#))
    }

    @Test func `a long text is shortened`() throws {
        let content = try #require(Self.message(Self.read(#"{"text":"\#(String(repeating: "word ", count: 5_000))"}"#)))
        #expect(content.isWellFormed && content.text.hasSuffix("word\n\n_Shortened: the text was too long_"))
    }

    @Test func `a comment answers in the thread`() {
        let answer = #"{"text":"a","response_type":"comment"}"#
        #expect(Self.message(Self.read(answer))?.thread?.seq == 7)
        #expect(Self.message(Self.read(answer, thread: 3))?.thread?.seq == 3)
        let foreign = MessageID(channel: ChannelID(high: 5, low: 5), seq: 1)
        #expect(Self.message(Self.read(#"{"text":"a","thread_ts":"\#(foreign)"}"#))?.thread == nil)
    }

    @Test(arguments: ["", "ok", "[]", "{}", #"{"status":"ok"}"#, #"{"text":""}"#, #"{"text":null}"#, #"{"text":"#])
    func `most answers say nothing`(answer: String) { #expect(Self.read(answer) == .nothing) }

    @Test(arguments: [#"{"text":7}"#, #"{"text":"  "}"#, #"{"text":"a","blocks":7}"#])
    func `what can not be read names the cause`(answer: String) {
        guard case .unusable(let reason) = Self.read(answer) else {
            Issue.record("\(Self.read(answer))")
            return
        }
        #expect(reason.hasPrefix("The response was not posted: "))
    }
}
