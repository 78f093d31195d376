import Dispatch
import Identity
import Synchronization
import Telemetry
import Testing

@testable import Gateway
@testable import RouteKit

@Suite struct AccessLogTests {
    private let metrics = Metrics()
    private var dropped: UInt64 { self.metrics.counter("roost_access_log_dropped_total", "").value }

    private func entry(userAgent: String? = nil) -> AccessLog.Entry {
        AccessLog.Entry(
            requestID: "r", client: ClientAddress(v4: 1), method: "GET", route: "/health", status: 200,
            userAgent: userAgent)
    }

    @Test func `a client's header stays short and on one line`() async {
        let written = Mutex<[UInt8]>([])
        let log = AccessLog(metrics: self.metrics) { lines in
            written.withLock { $0 += lines }
            return lines.count
        }
        log.record(self.entry(userAgent: "a\n\"b" + String(repeating: "é", count: 5_000)))
        await log.flush()
        let text = String(decoding: written.withLock { $0 }, as: UTF8.self)
        #expect(text.utf8.count < 500 && text.count { $0 == "\n" } == 1)
        #expect(text.contains(#""user_agent":"a\n\"bé"#))
    }

    @Test func `a destination that hangs costs lines and delays nobody`() async {
        let gate = DispatchGroup()
        let written = Atomic(0)
        gate.enter()
        let log = AccessLog(metrics: self.metrics, waitingBytesMax: 1_000) { lines in
            gate.wait()
            written.add(lines.count { $0 == UInt8(ascii: "\n") }, ordering: .relaxed)
            return lines.count
        }
        for _ in 0..<100 { log.record(self.entry()) }
        gate.leave()
        await log.flush()
        let count = written.load(ordering: .relaxed)
        #expect(self.dropped > 80 && count + Int(self.dropped) == 100)
    }

    @Test func `lines that are not written to their end count as dropped`() async {
        let log = AccessLog(metrics: self.metrics) { _ in 10 }
        for _ in 0..<3 { log.record(self.entry()) }
        await log.flush()
        #expect(self.dropped == 3)
    }
}
