import Glibc
import HTTPTypes
import RouteKit

/// The conditional headers of a download, evaluated in the order of RFC 9110, section 13.2.2.
struct FileConditions {
    let fields: HTTPFields
    /// The file's strong entity tag, with its quotes.
    let tag: String
    /// `Last-Modified`, in seconds since 1970.
    let modified: Int

    /// False means 412.
    var isMet: Bool {
        guard self.fields.contains(.ifMatch) else {
            return self.date(.ifUnmodifiedSince).map { self.modified <= $0 } ?? true
        }
        // A strong comparison: a weak tag never matches.
        return self.fields[values: .ifMatch].flatMap { $0.split { $0 == "," || $0.isWhitespace } }
            .contains { $0 == "*" || $0 == self.tag }
    }

    /// True means 304.
    var isCached: Bool {
        guard self.fields.contains(.ifNoneMatch) else {
            return self.date(.ifModifiedSince).map { self.modified <= $0 } ?? false
        }
        return EntityTags.match(self.tag, in: self.fields[values: .ifNoneMatch])
    }

    /// False means that `Range` is ignored. A date is a strong validator here, because a file never changes.
    var allowsRange: Bool {
        self.fields[.ifRange].map { $0 == self.tag || self.date(.ifRange) == self.modified } ?? true
    }

    private static let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")

    /// Reads the three formats of RFC 9110, section 5.6.7.
    ///
    /// - Returns: nil for a missing or invalid date, which a server must ignore.
    private func date(_ name: HTTPField.Name) -> Int? {
        guard var words = self.fields[name]?.split(whereSeparator: { " ,-:".contains($0) }) else { return nil }
        // `Sun Nov  6 08:49:37 1994` has the words of `Sun, 06 Nov 1994 08:49:37 GMT` in another order.
        if words.count == 7 { words = [0, 2, 1, 6, 3, 4, 5].map { words[$0] } + ["GMT"] }
        guard words.count == 8, words[7] == "GMT", let month = Self.months.firstIndex(of: words[2]) else { return nil }
        let numbers = [1, 3, 4, 5, 6].compactMap { UInt16(words[$0]).map(Int32.init) }
        guard numbers.count == 5, 1...31 ~= numbers[0], numbers[2] < 24, numbers[3] < 60, numbers[4] <= 60 else {
            return nil
        }
        var parts = tm()
        let year = numbers[1]
        parts.tm_year = year >= 100 ? year - 1_900 : year + (year < 70 ? 100 : 0)
        (parts.tm_mon, parts.tm_mday) = (Int32(month), numbers[0])
        (parts.tm_hour, parts.tm_min, parts.tm_sec) = (numbers[2], numbers[3], numbers[4])
        return timegm(&parts)
    }
}
