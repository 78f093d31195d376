import ClusterModel
import Foundation
import JSON

/// A moment on the clock and the calendar of whoever reads it: the time zone of `TZ`, or the system's.
struct LocalTime {
    /// `09:30:00`
    let time: String
    /// `2026-01-31`
    let day: String

    /// - Parameter text: as in RFC 3339. What is no time is shown as it is.
    init(_ text: String) {
        if let moment = CalendarTime(text)?.timestamp.milliseconds {
            self.init(seconds: time_t(moment / 1_000))
        } else {
            self.init(time: text, day: "")
        }
    }

    static var now: LocalTime { LocalTime(seconds: time_t(Date.now.timeIntervalSince1970)) }

    private init(time: String, day: String) {
        self.time = time
        self.day = day
    }

    private init(seconds: time_t) {
        var seconds = seconds
        var parts = tm()
        localtime_r(&seconds, &parts)
        func two(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }
        self.init(
            time: "\(two(parts.tm_hour)):\(two(parts.tm_min)):\(two(parts.tm_sec))",
            day: "\(parts.tm_year + 1900)-\(two(parts.tm_mon + 1))-\(two(parts.tm_mday))")
    }
}
