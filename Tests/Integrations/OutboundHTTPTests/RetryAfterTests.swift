import Testing

@testable import OutboundHTTP

struct RetryAfterTests {
    @Test(
        arguments: [
            ("0", 0), ("120", 120), ("99999999999999999999", .max),
            ("Thu, 01 Jan 2026 00:02:00 GMT", 120),
            ("Wed, 31 Dec 2025 23:59:00 GMT", 0),
            ("", nil), ("-1", nil), ("1.5", nil), ("soon", nil), ("Thu, 01 Jan 2026", nil),
            ("Thu, 01 Jan 2026 00:02:00 GMT+1", nil),
        ] as [(String, UInt32?)])
    func `seconds and dates are understood, and nothing else`(text: String, seconds: UInt32?) {
        #expect(RetryAfter.seconds(text, at: 1_767_225_600) == seconds)
    }
}
