/// A duration as people write it: `90s`, `15m`, `12h`, `7d`, or a number of seconds.
package struct TimeSpan: Hashable, CustomStringConvertible {
    package let seconds: Int

    private static let units: [(letter: Character, seconds: Int)] = [("d", 86_400), ("h", 3_600), ("m", 60), ("s", 1)]
    private static let secondsMax = 36_500 * 86_400

    package init(seconds: Int) { self.seconds = seconds }

    /// - Parameter option: its name without dashes, for the error.
    package init(_ text: String, option: String) throws(UsageError) {
        let unit = Self.units.first { text.last == $0.letter }
        let (digits, factor) = (unit == nil ? text[...] : text.dropLast(), unit?.seconds ?? 1)
        guard !digits.isEmpty, digits.utf8.allSatisfy({ UInt8(ascii: "0")...UInt8(ascii: "9") ~= $0 }) else {
            throw UsageError("--\(option): '\(text)' is not a duration such as 30s, 15m, 12h or 7d")
        }
        guard let count = Int(digits), 1...Self.secondsMax / factor ~= count else {
            throw UsageError("--\(option): '\(text)' is not between 1s and \(TimeSpan(seconds: Self.secondsMax))")
        }
        self.seconds = count * factor
    }

    package var duration: Duration { .seconds(self.seconds) }

    package var description: String {
        let unit = Self.units.first { self.seconds > 0 && self.seconds.isMultiple(of: $0.seconds) }
        return unit.map { "\(self.seconds / $0.seconds)\($0.letter)" } ?? "0s"
    }
}
