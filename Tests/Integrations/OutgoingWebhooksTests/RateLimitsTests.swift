import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Testing

@testable import OutgoingWebhooks

extension OutgoingHook {
    static let sample = OutgoingHook(
        id: HookID(high: 1, low: 1), name: "ci", url: "https://ci.example/", events: EventKinds(.messageCreated),
        channels: nil, secret: "whsec_AAEC", createdBy: UserID(high: 2, low: 2), createdAt: .zero)
}

@Suite struct RateLimitsTests {
    private let start = NIODeadline.uptimeNanoseconds(1 << 50)

    @Test(
        arguments: [
            (429, 30, 30), (429, nil, 1), (429, 0, 1), (429, .max, 86_400), (503, 30, 30), (503, nil, nil),
            (503, 0, nil), (500, 30, nil), (200, 30, nil), (nil, nil, nil),
        ] as [(UInt16?, UInt32?, UInt32?)])
    func `only 429, and 503 with Retry-After, ask for a pause`(status: UInt16?, header: UInt32?, pause: UInt32?) {
        let outcome = PostOutcome(status: status, milliseconds: 1, retryAfterSeconds: header)
        #expect(RateLimits.seconds(askedBy: outcome) == pause)
    }

    @Test func `the longest pause holds, and then ends`() {
        var limits = RateLimits()
        for seconds: UInt32 in [10, 30, 5] { limits.apply(ThrottleNotice(.sample, seconds: seconds), at: self.start) }
        #expect(limits.end(for: .sample, at: self.start + .seconds(29)) == self.start + .seconds(30))
        #expect(limits.end(for: .sample, at: self.start + .seconds(30)) == nil)
        #expect(limits.count(at: self.start) == 1 && limits.count(at: self.start + .seconds(30)) == 0)
    }

    @Test func `a new URL or a notice of zero seconds ends a pause`() {
        var limits = RateLimits()
        limits.apply(ThrottleNotice(.sample, seconds: 30), at: self.start)
        var moved = OutgoingHook.sample
        moved.url = "https://other.example/"
        #expect(limits.end(for: moved, at: self.start) == nil)
        limits.apply(ThrottleNotice(.sample, seconds: 0), at: self.start)
        #expect(limits.end(for: .sample, at: self.start) == nil)
    }
}
