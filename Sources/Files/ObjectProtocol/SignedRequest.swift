import ClusterModel
import Crypto
import JSON

/// A request as far as Signature V4 covers it.
package struct SignedRequest: Sendable {
    package struct Item: Sendable, Hashable {
        package let name: String
        package let value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    package let method: String
    /// Without escapes.
    package let path: String
    /// Without escapes.
    package let query: [Item]
    /// Names in lower case, `host` among them.
    package let headers: [Item]

    package init(method: String, path: String, query: [Item], headers: [Item]) {
        self.method = method
        self.path = path
        self.query = query
        self.headers = headers
    }

    /// - Parameter target: path and query as they came.
    /// - Returns: nil for a target that can not be decoded.
    package init?(method: String, target: String, headers: [Item]) {
        let parts = target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        guard let path = PercentCode.decode(parts[0]) else { return nil }
        var query: [Item] = []
        for part in (parts.count > 1 ? parts[1] : "").split(separator: "&") {
            let halves = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard let name = PercentCode.decode(halves[0]),
                let value = PercentCode.decode(halves.count > 1 ? halves[1] : "")
            else { return nil }
            query.append(Item(name, value))
        }
        self.init(method: method, path: path, query: query, headers: headers)
    }

    package func header(_ name: String) -> String? { self.headers.first { $0.name == name }?.value }
    package func parameter(_ name: String) -> String? { self.query.first { $0.name == name }?.value }

    /// The text that both sides hash.
    func canonical(signedHeaders: [String], payload: String) -> String {
        let query = self.query.filter { $0.name != "X-Amz-Signature" }
            .map { (PercentCode.encode($0.name), PercentCode.encode($0.value)) }
            .sorted { $0 < $1 }
            .map { "\($0)=\($1)" }.joined(separator: "&")
        let headers = signedHeaders.map { name in
            let values = self.headers.filter { $0.name == name }.map { Self.withoutRepeatedBlanks($0.value) }
            return "\(name):\(values.joined(separator: ","))\n"
        }
        return [
            self.method, PercentCode.encode(self.path, slash: false), query, headers.joined(),
            signedHeaders.joined(separator: ";"), payload,
        ].joined(separator: "\n")
    }

    private static func withoutRepeatedBlanks(_ value: String) -> String {
        value.split { $0 == " " || $0 == "\t" }.joined(separator: " ")
    }
}

/// When, where and for what a signature is good: `20130524/us-east-1/s3/aws4_request`.
package struct SigningScope: Sendable, Hashable {
    /// `20130524T000000Z`
    package let time: String
    package let region: String

    package init(_ time: Timestamp, region: String) {
        let text = CalendarTime(time).text
        self.time = text.filter { $0 != "-" && $0 != ":" }.prefix(15) + "Z"
        self.region = region
    }

    /// - Returns: nil for a text that is no such time.
    init?(time: String, region: String) {
        self.time = time
        self.region = region
        guard self.timestamp != nil else { return nil }
    }

    var date: Substring { self.time.prefix(8) }
    var text: String { "\(self.date)/\(self.region)/s3/aws4_request" }

    var timestamp: Timestamp? {
        let digits = Array(self.time)
        guard digits.count == 16 else { return nil }
        func part(_ range: Range<Int>) -> String { String(digits[range]) }
        let date = "\(part(0..<4))-\(part(4..<6))-\(part(6..<8))"
        return CalendarTime("\(date)\(digits[8])\(part(9..<11)):\(part(11..<13)):\(part(13..<15))\(digits[15])")?
            .timestamp
    }

    /// What signatures of this scope are made with.
    func key(_ secret: String) -> SymmetricKey {
        let parts = [String(self.date), self.region, "s3", "aws4_request"]
        return parts.reduce(SymmetricKey(data: Array("AWS4\(secret)".utf8))) { key, part in
            SymmetricKey(data: HMAC<SHA256>.authenticationCode(for: Array(part.utf8), using: key))
        }
    }

    func signature(of canonical: String, _ key: SymmetricKey) -> String {
        let hash = Hexadecimal.text(SHA256.hash(data: Array(canonical.utf8)))
        return Self.sign("AWS4-HMAC-SHA256\n\(self.time)\n\(self.text)\n\(hash)", key)
    }

    static func sign(_ text: String, _ key: SymmetricKey) -> String {
        Hexadecimal.text(HMAC<SHA256>.authenticationCode(for: Array(text.utf8), using: key))
    }
}
