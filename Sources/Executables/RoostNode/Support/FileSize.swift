import Foundation

/// Bytes as people read them: three digits at most before the unit.
package struct FileSize: CustomStringConvertible {
    private let bytes: UInt64

    package init(_ bytes: UInt64) { self.bytes = bytes }

    package var description: String {
        guard self.bytes >= 1_000 else { return "\(self.bytes) bytes" }
        var (value, unit) = (Double(self.bytes) / 1_000, 0)
        let units = ["kB", "MB", "GB", "TB", "PB"]
        while value >= 999.5, unit < units.count - 1 { (value, unit) = (value / 1_000, unit + 1) }
        return String(format: value < 9.95 ? "%.1f %@" : "%.0f %@", value, units[unit])
    }
}
