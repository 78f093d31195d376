/// A number of bytes as people write it: `500M`, `2G`, or all digits.
struct ByteSize: Hashable, CustomStringConvertible {
    let bytes: UInt64

    private static let units: [(letter: Character, bytes: UInt64)] = [("G", 1 << 30), ("M", 1 << 20), ("K", 1 << 10)]

    init(bytes: UInt64) { self.bytes = bytes }

    init?(_ text: String) {
        let unit = Self.units.first { text.uppercased().hasSuffix(String($0.letter)) }
        guard let count = UInt64(unit == nil ? text : String(text.dropLast())) else { return nil }
        let (bytes, isTooLarge) = count.multipliedReportingOverflow(by: unit?.bytes ?? 1)
        guard !isTooLarge else { return nil }
        self.bytes = bytes
    }

    var description: String {
        let unit = Self.units.first { self.bytes > 0 && self.bytes.isMultiple(of: $0.bytes) }
        return unit.map { "\(self.bytes / $0.bytes)\($0.letter)" } ?? "\(self.bytes)"
    }
}
