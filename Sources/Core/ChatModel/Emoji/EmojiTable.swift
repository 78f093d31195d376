/// The standard emoji and their short names from data version 4 on. `scripts/emoji` generates the rows.
///
/// The state machine compares reactions by this table, so any change to it needs a new data version.
package enum EmojiTable {
    package struct Entry: Sendable {
        package let emoji: String
        /// The usual name comes first.
        package let names: [String]
        /// The sequence with the lightest skin tone. Empty if the emoji has no tones.
        let toned: String
    }

    /// In Unicode's order. Parsed on first use.
    package static let entries: [Entry] = Self.rows.withUTF8Buffer { bytes in
        bytes.split(separator: UInt8(ascii: "\n")).map { row in
            let fields = row.split(separator: UInt8(ascii: "|"), omittingEmptySubsequences: false)
            return Entry(
                emoji: String(decoding: fields[0], as: UTF8.self),
                names: fields[2].split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) },
                toned: String(decoding: fields[1], as: UTF8.self))
        }
    }

    private static let indexByName: [String: Int] = Self.entries.enumerated().reduce(into: [:]) { index, row in
        for name in row.element.names { index[name] = row.offset }
    }

    /// Slack numbers the tones from 2 to 6.
    private static let tones: [Substring: Unicode.Scalar] = [
        "skin-tone-2": "\u{1F3FB}", "skin-tone-3": "\u{1F3FC}", "skin-tone-4": "\u{1F3FD}", "skin-tone-5": "\u{1F3FE}",
        "skin-tone-6": "\u{1F3FF}",
    ]

    /// Looks up a name such as `yum` or `+1::skin-tone-3`, in any case.
    ///
    /// - Returns: The emoji, and the name in lower case without its tone; nil for any other text.
    package static func find(_ text: String) -> (emoji: String, name: String)? {
        // Only ASCII, so that the result does not depend on the standard library's version of Unicode.
        guard text.utf8.allSatisfy({ $0 < 0x80 }) else { return nil }
        let parts = text.lowercased().split(separator: ":", omittingEmptySubsequences: false)
        let name = String(parts[0])
        guard let index = Self.indexByName[name] else { return nil }
        let entry = Self.entries[index]
        if parts.count == 1 { return (entry.emoji, name) }
        guard parts.count == 3, parts[1].isEmpty, let tone = Self.tones[parts[2]], !entry.toned.isEmpty else {
            return nil
        }
        let scalars = entry.toned.unicodeScalars.map { $0 == "\u{1F3FB}" ? tone : $0 }
        return (String(String.UnicodeScalarView(scalars)), name)
    }
}
