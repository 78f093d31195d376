import ClusterModel

/// Slack's `ts`, which is both a time and a message's id within its channel.
///
/// The fraction is the last six digits of the message's `seq`, so a message can be found without an index.
package struct SlackTimestamp: Hashable, Comparable, Sendable, CustomStringConvertible {
    static let fractionCount: UInt64 = 1_000_000

    package let seconds: Int64
    package let fraction: UInt64

    package init(_ time: Timestamp, seq: UInt64) {
        self.seconds = time.unixSeconds
        self.fraction = seq % Self.fractionCount
    }

    /// Reads any decimal number that is not negative. Apps that keep a `ts` as a float drop its trailing zeros.
    package init?(_ text: String) {
        let parts = text.utf8.split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
        guard text.utf8.count <= 40, parts.joined().allSatisfy({ (0x30...0x39).contains($0) }),
            let seconds = parts.first.flatMap({ Int64(Substring($0)) }), seconds < Int64.max / 2_000
        else { return nil }
        let digits = Array(parts.dropFirst().joined()) + "000000".utf8
        self.seconds = seconds
        self.fraction = digits.prefix(6).reduce(0) { $0 * 10 + UInt64($1 - 0x30) }
    }

    package var description: String { "\(self.seconds).\(String(Self.fractionCount + self.fraction).dropFirst())" }

    /// The start of its second.
    package var time: Timestamp { Timestamp(milliseconds: self.seconds * 1_000) }

    package static func < (left: Self, right: Self) -> Bool {
        (left.seconds, left.fraction) < (right.seconds, right.fraction)
    }
}

extension Timestamp {
    package var unixSeconds: Int64 { max(self.milliseconds, 0) / 1_000 }
}
