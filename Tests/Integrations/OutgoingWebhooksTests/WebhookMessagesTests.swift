import ChatModel
import ChatService
import ClusterModel
import Testing

@testable import OutgoingWebhooks

@Suite struct WebhookMessagesTests {
    private func checkCoding<Message: Wire & Equatable>(_ message: Message) throws {
        let bytes = message.encoded
        #expect(try Message(encoded: bytes) == message)
        for length in 0..<bytes.count {
            #expect(throws: WireError.self) { try Message(encoded: Array(bytes[..<length])) }
        }
    }

    @Test func `messages round-trip, and truncated ones are rejected`() throws {
        let hook = OutgoingHook.sample
        var busy = WebhookQueue()
        (busy.queued, busy.inFlight, busy.retrying) = (300, 2, 1)
        busy.nextRetry = Timestamp(milliseconds: 5)
        busy.throttle = WebhookQueue.Throttle(until: Timestamp(milliseconds: 9), reason: .rateLimited)
        try self.checkCoding(QueuesRequest(hooks: [hook.id]))
        try self.checkCoding(QueuesReply(shards: [.directory], queues: [WebhookQueue(), busy]))
        try self.checkCoding(PingRequest(hook: hook, shard: .directory))
        try self.checkCoding(PingReply.sent(PostOutcome(status: 204, milliseconds: 3, answer: [1, 2])))
        try self.checkCoding(PingReply.sent(PostOutcome(status: nil, failure: "Refused.", milliseconds: 3)))
        try self.checkCoding(PingReply.notLeader(NodeID(high: 3, low: 3)))
        let event = MessageID(channel: ChannelID(high: 4, low: 4), seq: 7)
        try self.checkCoding(RedeliveryRequest(hook: hook.id, event: event))
        try self.checkCoding(ThrottleNotice(hook, seconds: 30))
    }
}
