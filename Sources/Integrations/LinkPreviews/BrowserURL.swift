/// An HTTP URL as people paste it and pages write it, in the form that a browser requests: absolute and in ASCII.
/// `HookTarget` then decides whether it is acceptable.
struct BrowserURL: Hashable, Sendable, CustomStringConvertible {
    private let scheme: String
    private let authority: String
    private let path: String
    /// With its question mark, or empty.
    private let query: String

    private static let bytesMax = 8_192
    private static let slash = UInt8(ascii: "/")

    var description: String { "\(self.scheme)://\(self.authority)\(self.path)\(self.query)" }

    /// nil for other schemes than HTTP's, and for a relative URL without a base.
    init?(_ text: String, relativeTo base: BrowserURL? = nil) {
        guard text.utf8.count <= Self.bytesMax else { return nil }
        var whole = text.utf8.filter { ![0x09, 0x0A, 0x0D].contains($0) }.drop { $0 <= 0x20 }
        while let last = whole.last, last <= 0x20 { whole.removeLast() }
        whole = whole.prefix { $0 != UInt8(ascii: "#") }
        let query = whole.drop { $0 != UInt8(ascii: "?") }
        var rest = whole.dropLast(query.count).map { $0 == UInt8(ascii: "\\") ? Self.slash : $0 }[...]
        let written = Self.takeScheme(&rest)
        guard let scheme = written ?? base?.scheme, scheme == "http" || scheme == "https" else { return nil }
        self.scheme = scheme
        guard let base, base.scheme == scheme, !rest.starts(with: "//".utf8) else {
            rest = rest.drop { $0 == Self.slash }
            let authority = rest.prefix { $0 != Self.slash }
            guard let ascii = Self.ascii(authority: String(decoding: authority, as: UTF8.self)) else { return nil }
            self.authority = ascii
            self.path = Self.withoutDots(Self.encoded(rest[authority.endIndex...]))
            self.query = Self.encoded(query)
            return
        }
        self.authority = base.authority
        self.query = rest.isEmpty && query.isEmpty ? base.query : Self.encoded(query)
        let folder = rest.first == Self.slash ? "" : String(base.path.reversed().drop { $0 != "/" }.reversed())
        self.path = rest.isEmpty ? base.path : Self.withoutDots(folder + Self.encoded(rest))
    }

    /// The last part of the path, as people read it.
    var fileName: String {
        var rest = Array(self.path.utf8).split(separator: Self.slash).last ?? []
        var bytes: [UInt8] = []
        while let byte = rest.popFirst() {
            let digits = String(decoding: rest.prefix(2), as: UTF8.self)
            if byte == UInt8(ascii: "%"), digits.utf8.count == 2, let code = UInt8(digits, radix: 16), code >= 0x20 {
                bytes.append(code)
                rest = rest.dropFirst(2)
            } else {
                bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func takeScheme(_ rest: inout ArraySlice<UInt8>) -> String? {
        let name = rest.prefix { 0x61...0x7A ~= $0 | 0x20 || 0x30...0x39 ~= $0 || "+-.".utf8.contains($0) }
        guard let first = name.first, first > 0x40, rest.dropFirst(name.count).first == UInt8(ascii: ":") else {
            return nil
        }
        rest = rest.dropFirst(name.count + 1)
        return String(decoding: name, as: UTF8.self).lowercased()
    }

    /// What is percent-encoded already stays so.
    private static func encoded(_ bytes: ArraySlice<UInt8>) -> String {
        bytes.reduce(into: "") { text, byte in
            if 0x21...0x7E ~= byte, !"\"<>\\`{}".utf8.contains(byte) {
                text.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                text += (byte < 0x10 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
    }

    /// - Parameter path: empty, or beginning with a slash.
    private static func withoutDots(_ path: String) -> String {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
        var kept: [Substring] = []
        for part in parts {
            if part == ".." { _ = kept.popLast() } else if part != "." { kept.append(part) }
        }
        if parts.last == "." || parts.last == ".." { kept.append("") }
        return "/" + kept.joined(separator: "/")
    }

    // MARK: International host names

    private static func ascii(authority: String) -> String? {
        guard 1...1_024 ~= authority.utf8.count else { return nil }
        let scalars = authority.lowercased().unicodeScalars
        guard !scalars.allSatisfy(\.isASCII) else { return String(scalars) }
        let host = scalars.prefix { $0 != ":" }
        let labels = host.split(omittingEmptySubsequences: false) { ".。．｡".unicodeScalars.contains($0) }
        guard labels.allSatisfy({ $0.count <= 63 }) else { return nil }
        return labels.map { $0.allSatisfy(\.isASCII) ? String($0) : "xn--" + Self.punycode($0.map { Int($0.value) }) }
            .joined(separator: ".") + String(scalars[host.endIndex...])
    }

    /// RFC 3492.
    private static func punycode(_ points: [Int]) -> String {
        let digits = Array("abcdefghijklmnopqrstuvwxyz0123456789".utf8)
        var output = points.filter { $0 < 0x80 }.map { UInt8($0) }
        let basic = output.count
        if basic > 0 { output.append(UInt8(ascii: "-")) }
        var (current, delta, bias, handled) = (0x80, 0, 72, basic)
        for next in Set(points.filter { $0 >= 0x80 }).sorted() {
            delta += (next - current) * (handled + 1)
            for point in points where point <= next {
                guard point == next else {
                    delta += 1
                    continue
                }
                var rest = delta
                for step in stride(from: 36, to: .max, by: 36) {
                    let threshold = min(max(step - bias, 1), 26)
                    if rest < threshold { break }
                    output.append(digits[threshold + (rest - threshold) % (36 - threshold)])
                    rest = (rest - threshold) / (36 - threshold)
                }
                output.append(digits[rest])
                bias = Self.bias(delta / (handled == basic ? 700 : 2), points: handled + 1)
                (delta, handled) = (0, handled + 1)
            }
            (delta, current) = (delta + 1, next + 1)
        }
        return String(decoding: output, as: UTF8.self)
    }

    private static func bias(_ delta: Int, points: Int) -> Int {
        var (delta, bias) = (delta + delta / points, 0)
        while delta > 455 { (delta, bias) = (delta / 35, bias + 36) }
        return bias + 36 * delta / (delta + 38)
    }
}
