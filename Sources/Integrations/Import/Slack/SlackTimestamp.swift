import JSON

/// Slack's `ts`, which is both a message's time and its id in the channel.
struct SlackTimestamp: Hashable, Comparable {
    private let microseconds: Int64

    /// `"1622538000.000200"`. Channels have whole seconds, and some tools write numbers.
    init?(_ json: ExportJSON) {
        let secondsMax = ExportJSON.millisecondsMax / 1_000
        if case .number(let seconds) = json.value {
            guard seconds >= 1, seconds < Double(secondsMax) else { return nil }
            self.microseconds = Int64((seconds * 1e6).rounded())
            return
        }
        guard let parts = json.text?.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false),
            parts.count <= 2, parts[0].count <= 12, parts.joined().allSatisfy({ (0x30...0x39).contains($0) })
        else { return nil }
        let seconds = parts[0].reduce(Int64(0)) { $0 * 10 + Int64($1 - 0x30) }
        guard (1...secondsMax).contains(seconds) else { return nil }
        let digits = parts.count == 2 ? Array(parts[1].prefix(6)) : []
        self.microseconds = (0..<6).reduce(seconds) { $0 * 10 + ($1 < digits.count ? Int64(digits[$1] - 0x30) : 0) }
    }

    var milliseconds: Int64 { self.microseconds / 1_000 }
    /// Ids of the same millisecond have the same length, so they sort by time.
    var id: String { String(self.microseconds) }

    static func < (left: SlackTimestamp, right: SlackTimestamp) -> Bool { left.microseconds < right.microseconds }
}
