import ChatModel
import ClusterModel
import Dispatch
import Foundation
import Identity
import JSON
import Synchronization
import Telemetry

/// One JSON line for each HTTP request. Thread-safe.
///
/// Lines are written on a queue of their own, so that a slow disk or pipe never delays a request. When too many wait,
/// new ones are dropped and counted.
package final class AccessLog: Sendable {
    /// Has no field for the path, the query or the body: they can hold tokens and the texts of messages.
    package struct Entry {
        let requestID: String
        let client: ClientAddress
        /// nil if the request could not be parsed.
        let method: String?
        /// The route's pattern, such as `/v1/users/{id}`; nil if no route matched.
        let route: String?
        let status: Int
        var elapsed: Duration
        var user: UserID?
        let userAgent: String?

        package init(
            requestID: String, client: ClientAddress, method: String?, route: String?, status: Int,
            elapsed: Duration = .zero, user: UserID? = nil, userAgent: String?
        ) {
            self.requestID = requestID
            self.client = client
            self.method = method
            self.route = route
            self.status = status
            self.elapsed = elapsed
            self.user = user
            self.userAgent = userAgent
        }
    }

    /// Where a route leaves the user that it has authenticated.
    package final class Caller: Sendable {
        private let user = Mutex<UserID?>(nil)

        package init() {}

        package var userID: UserID? { self.user.withLock { $0 } }
        package func identify(as id: UserID) { self.user.withLock { $0 = id } }
    }

    private static let methodBytesMax = 16
    private static let userAgentBytesMax = 200

    private let waiting = Mutex<[UInt8]>([])
    private let waitingBytesMax: Int
    private let queue = DispatchQueue(label: "roost.access-log")
    private let write: @Sendable ([UInt8]) -> Int
    private let dropped: Counter

    /// - Parameter write: gets whole lines, never concurrently, and returns how many bytes it has written. It may block.
    package init(
        metrics: Metrics = .shared, waitingBytesMax: Int = 4 << 20, write: @escaping @Sendable ([UInt8]) -> Int
    ) {
        self.waitingBytesMax = waitingBytesMax
        self.write = write
        self.dropped = metrics.counter(
            "roost_access_log_dropped_total", "Access log lines lost because the destination was too slow or failed.")
    }

    package func record(_ entry: Entry) {
        let line = Self.line(entry, at: Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1_000)))
        let isFirst = self.waiting.withLock { waiting in
            guard waiting.count + line.count <= self.waitingBytesMax else {
                self.dropped.increment()
                return false
            }
            waiting += line
            return waiting.count == line.count
        }
        // The delay gathers a busy node's lines into few writes.
        if isFirst { self.queue.asyncAfter(deadline: .now() + .milliseconds(50)) { self.writeWaiting() } }
    }

    /// Writes the lines that wait. Gives up after two seconds, so that a destination that hangs does not hold up a shutdown.
    package func flush() async {
        let (finished, finish) = AsyncStream.makeStream(of: Void.self)
        self.queue.async {
            self.writeWaiting()
            finish.finish()
        }
        DispatchQueue.global().asyncAfter(deadline: .now() + .seconds(2)) { finish.finish() }
        for await _ in finished {}
    }

    private func writeWaiting() {
        let lines = self.waiting.withLock { waiting in
            defer { waiting = [] }
            return waiting
        }
        guard !lines.isEmpty else { return }
        let lost = lines.dropFirst(self.write(lines)).count { $0 == UInt8(ascii: "\n") }
        self.dropped.increment(by: UInt64(lost))
    }

    private static func line(_ entry: Entry, at time: Timestamp) -> [UInt8] {
        func cut(_ text: String, _ bytes: Int) -> String { String(decoding: text.utf8.prefix(bytes), as: UTF8.self) }
        var writer = JSONWriter(reservingCapacity: 384)
        writer.beginObject()
        writer.field("time", time)
        writer.field("request_id", entry.requestID)
        writer.field("client", "\(entry.client)")
        if let user = entry.user { writer.field("user_id", user) } else { writer.nullField("user_id") }
        writer.field("method", entry.method.map { cut($0, Self.methodBytesMax) })
        writer.field("route", entry.route)
        writer.field("status", entry.status)
        writer.key("duration_ms")
        writer.value((entry.elapsed / .microseconds(1)).rounded() / 1_000)
        writer.field("user_agent", entry.userAgent.map { cut($0, Self.userAgentBytesMax) })
        writer.endObject()
        return writer.bytes + [UInt8(ascii: "\n")]
    }
}
