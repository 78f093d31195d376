import Glibc
import HTTPTypes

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
        return self.fields[values: .ifMatch].flatMap { $0.split(separator: ",") }.map(\.trimmingBlanks)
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

    /// The three formats of RFC 9110, section 5.6.7.
    private static let dateFormats = ["%a, %d %b %Y %T GMT", "%a, %d-%b-%y %T GMT", "%a %b %d %T %Y"]

    /// - Returns: nil for a missing or invalid date, which a server must ignore.
    private func date(_ name: HTTPField.Name) -> Int? {
        guard let text = self.fields[name] else { return nil }
        for format in Self.dateFormats {
            var parts = tm()
            if text.withCString({ strptime($0, format, &parts)?.pointee == 0 }) { return timegm(&parts) }
        }
        return nil
    }
}
