/// How often shards are scrubbed, and how fast they move.
struct UpkeepSettings: Sendable {
    var scrubHours: Int = 168
    var moveRate: ByteSize = ByteSize(bytes: 64 << 20)

    init() {}

    init(_ source: SettingsSource, _ options: ServeOptions) throws {
        if let text = source[.scrubInterval, options.cluster.scrubInterval] {
            guard let hours = Int(text), (1...8_760).contains(hours) else {
                throw UsageError("--scrub-interval: '\(text)' is not a number of hours from 1 to 8760")
            }
            self.scrubHours = hours
        }
        if let text = source[.moveRate, options.cluster.moveRate] {
            guard let size = ByteSize(text), (1 << 20...16 << 30).contains(size.bytes) else {
                throw UsageError("--move-rate: '\(text)' is not a size from 1M to 16G")
            }
            self.moveRate = size
        }
    }
}
