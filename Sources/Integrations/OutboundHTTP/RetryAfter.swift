import Glibc

/// The header `Retry-After`: seconds, or a date as HTTP writes it.
enum RetryAfter {
    private static let months = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]

    /// - Returns: nil where there is neither.
    static func seconds(_ text: String, at now: Int) -> UInt32? {
        if !text.isEmpty, text.utf8.allSatisfy({ 0x30...0x39 ~= $0 }) { return UInt32(text) ?? .max }
        return self.date(text).map { UInt32(clamping: $0 - now) }
    }

    /// `Thu, 01 Jan 2026 00:02:00 GMT`, in seconds since 1970.
    private static func date(_ text: String) -> Int? {
        let parts = text.split { $0 == " " || $0 == ":" }.map { String($0) }
        guard parts.count == 8, parts[7] == "GMT", let month = self.months.firstIndex(of: parts[2]) else { return nil }
        let numbers = [1, 3, 4, 5, 6].compactMap { UInt16(parts[$0]) }.map { CInt($0) }
        guard numbers.count == 5 else { return nil }
        var time = tm()
        time.tm_mday = numbers[0]
        time.tm_mon = CInt(month)
        time.tm_year = numbers[1] - 1_900
        time.tm_hour = numbers[2]
        time.tm_min = numbers[3]
        time.tm_sec = numbers[4]
        return timegm(&time)
    }
}
