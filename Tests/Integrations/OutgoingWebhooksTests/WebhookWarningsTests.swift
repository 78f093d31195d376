import ChatModel
import NIOCore
import Testing

@testable import OutgoingWebhooks

struct WebhookWarningsTests {
    @Test func `each webhook gets one warning a minute`() {
        var warnings = WebhookWarnings()
        let (first, second) = (HookID(high: 1, low: 1), HookID(high: 1, low: 2))
        let calls: [(hook: HookID, second: Int64)] = [(first, 0), (first, 59), (second, 59), (first, 60), (second, 60)]
        let logged = calls.map { warnings.shouldLog($0.hook, at: .uptimeNanoseconds(0) + .seconds($0.second)) }
        #expect(logged == [true, false, true, true, false])
    }
}
