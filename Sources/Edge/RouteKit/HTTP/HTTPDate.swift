import Foundation
import NIOCore
import Synchronization

/// The value of `Date` (RFC 9110, section 5.6.7), made once a second. Thread-safe.
package final class HTTPDate: Sendable {
    package static let shared = HTTPDate()

    private let cache = Mutex<(second: Int, text: String)>((second: -1, text: ""))

    package func text() -> String {
        self.text(second: time(nil))
    }

    /// - Parameter second: seconds since 1970.
    package func text(second: Int) -> String {
        self.cache.withLock { cache in
            if cache.second != second { cache = (second, Self.format(second)) }
            return cache.text
        }
    }

    private static let days = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
    private static let months = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]

    private static func format(_ second: Int) -> String {
        var time = time_t(second)
        var parts = tm()
        gmtime_r(&time, &parts)
        func two(_ value: Int32) -> String { value < 10 ? "0\(value)" : "\(value)" }
        let day = Self.days[Int(parts.tm_wday)]
        let month = Self.months[Int(parts.tm_mon)]
        let clock = "\(two(parts.tm_hour)):\(two(parts.tm_min)):\(two(parts.tm_sec))"
        return "\(day), \(two(parts.tm_mday)) \(month) \(parts.tm_year + 1900) \(clock) GMT"
    }
}
