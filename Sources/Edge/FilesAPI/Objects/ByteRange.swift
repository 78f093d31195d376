import RouteKit

/// `Range` of a GET and `Content-Range` of a PUT (RFC 9110, section 14).
enum ByteRange {
    enum Choice: Equatable {
        case whole
        case part(Range<UInt64>)
        case unsatisfiable
    }

    /// - Parameter field: `bytes=0-499`, `bytes=500-` or `bytes=-500`. What is none of these, and several ranges, are the
    ///   whole file, as the RFC allows.
    static func choice(_ field: String?, of size: UInt64) -> Choice {
        guard let field, field.lowercased().hasPrefix("bytes=") else { return .whole }
        let parts = field.dropFirst(6).split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
            .map { $0.filter { $0 != " " } }
        guard parts.count == 2 else { return .whole }
        switch (Self.number(parts[0]), Self.number(parts[1])) {
        case (nil, let last?) where parts[0].isEmpty:
            return last == 0 || size == 0 ? .unsatisfiable : .part(size - min(last, size)..<size)
        case (let first?, nil) where parts[1].isEmpty:
            return first < size ? .part(first..<size) : .unsatisfiable
        case (let first?, let last?) where first <= last:
            return first < size ? .part(first..<min(last, size - 1) + 1) : .unsatisfiable
        default: return .whole
        }
    }

    /// - Parameter field: `bytes 0-499/1234`.
    /// - Returns: nil for anything else.
    static func content(_ field: String) -> (range: Range<UInt64>, size: UInt64)? {
        guard field.lowercased().hasPrefix("bytes ") else { return nil }
        let halves = field.dropFirst(6).split(separator: "/", omittingEmptySubsequences: false)
        guard halves.count == 2, let size = Self.number(halves[1]) else { return nil }
        let ends = halves[0].split(separator: "-", omittingEmptySubsequences: false)
        guard ends.count == 2, let first = Self.number(ends[0]), let last = Self.number(ends[1]), first <= last,
            last < size
        else { return nil }
        return (first..<last + 1, size)
    }

    private static func number(_ text: some StringProtocol) -> UInt64? {
        text.utf8.allSatisfy { (0x30...0x39).contains($0) } ? UInt64(text) : nil
    }
}
