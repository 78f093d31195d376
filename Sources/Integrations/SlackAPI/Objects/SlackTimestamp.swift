import ChatModel
import ChatService
import ClusterModel

/// Slack's `ts`, which is both a time and a message's id within its channel.
///
/// Its fraction has the milliseconds and a tag of three digits, which counts with `seq` from another start in each channel.
/// Messages from before data version 5 keep the older fraction: the last six digits of `seq`.
package struct SlackTimestamp: Hashable, Comparable, Sendable, CustomStringConvertible {
    static let fractionCount: UInt64 = 1_000_000
    static let tagCount: UInt64 = 1_000

    package let seconds: Int64
    package let fraction: UInt64

    init(_ time: Timestamp, of event: MessageID) {
        let tag = (event.seq % Self.tagCount + Self.firstTag(in: event.channel)) % Self.tagCount
        self.init(time, seq: UInt64(max(time.milliseconds, 0) % 1_000) * Self.tagCount + tag)
    }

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

    /// The start of its millisecond.
    package var millisecond: Timestamp { self.time.advanced(byMilliseconds: Int64(self.fraction / Self.tagCount)) }

    /// The last three digits of the `seq` that the tag stands for.
    func seqRemainder(in channel: ChannelID) -> UInt64 {
        (self.fraction + Self.tagCount - Self.firstTag(in: channel)) % Self.tagCount
    }

    private static func firstTag(in channel: ChannelID) -> UInt64 {
        (((channel.high ^ channel.low) &* 0x9E37_79B9_7F4A_7C15) >> 32) % Self.tagCount
    }

    package static func < (left: Self, right: Self) -> Bool {
        (left.seconds, left.fraction) < (right.seconds, right.fraction)
    }
}

extension SlackEncoder {
    package func ts(_ message: MessageView) -> String {
        self.ids == .native ? message.id.description : self.stamp(message).description
    }

    func stamp(_ message: MessageView) -> SlackTimestamp {
        message.sourceTime.map(SlackTimestamp.init(microseconds:)) ?? self.stamp(message.id, message.createdAt)
    }

    /// Of a message, or of any other event of a channel.
    package func stamp(_ event: MessageID, _ time: Timestamp) -> SlackTimestamp {
        self.directory.registry.isUnderFifthVersion(time)
            ? SlackTimestamp(time, of: event) : SlackTimestamp(time, seq: event.seq)
    }
}

extension Timestamp {
    package var unixSeconds: Int64 { max(self.milliseconds, 0) / 1_000 }
}
