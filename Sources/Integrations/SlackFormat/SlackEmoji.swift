import ChatModel

/// Converts between emoji and Slack's short names, in both directions.
package enum SlackEmoji {
    /// The emoji for a name such as `+1` or `wave::skin-tone-3`, with or without the outer colons.
    ///
    /// Mattermost's `wave_medium_skin_tone` is understood too. A tone that the emoji cannot take is ignored.
    /// - Returns: nil for a custom or unknown name.
    package static func emoji(named name: String) -> String? {
        var name = name[...]
        if name.count > 2, name.first == ":", name.last == ":" { name = name.dropFirst().dropLast() }
        if let found = EmojiTable.find(String(name)) { return found.emoji }
        let (base, tone) = Self.splitTone(name)
        let plain = Self.aliases[base] ?? base
        return (tone.flatMap { EmojiTable.find("\(plain)::skin-tone-\($0)") } ?? EmojiTable.find(plain))?.emoji
    }

    /// Slack's first name for an emoji, without the outer colons: `+1`, `wave::skin-tone-3`.
    ///
    /// Of two different tones the first is kept.
    /// - Returns: nil if the text is not a standard emoji.
    package static func name(of emoji: String) -> String? {
        let tone = emoji.unicodeScalars.first { Self.tones.contains($0.value) }
        guard let name = Self.names[Self.key(emoji)] else { return nil }
        guard let tone else { return name }
        return "\(name)::skin-tone-\(tone.value - Self.tones.lowerBound + 2)"
    }

    /// Whether a name such as `:wave:` beside this byte would not be drawn.
    package static func binds(_ byte: UInt8?) -> Bool {
        guard let byte, byte < 0x80 else { return false }
        let character = Character(Unicode.Scalar(byte))
        return character.isLetter || character.isNumber || character == ":"
    }

    /// The text with `:wave:` for 👋. Emoji that touch a word or a colon stay, because an app may post the text again, and
    /// a name there would not be drawn.
    package static func named(in text: String) -> String {
        guard text.utf8.contains(where: { $0 >= 0xE2 }) else { return text }
        var (written, rest) = ("", text[...])
        while let first = rest.first {
            let run = rest.prefix { Self.nameInText(of: $0) != nil }
            rest = rest.dropFirst(max(1, run.count))
            if run.isEmpty {
                written.append(first)
            } else if Self.binds(written.utf8.last) || Self.binds(rest.utf8.first) {
                written += run
            } else {
                for name in run.compactMap(Self.nameInText) { written += ":\(name):" }
            }
        }
        return written
    }

    /// nil also for a symbol that is drawn as text, such as ™.
    private static func nameInText(of character: Character) -> String? {
        let isPicture = character.unicodeScalars.contains { $0.value == 0xFE0F || $0.properties.isEmojiPresentation }
        return isPicture ? Self.name(of: String(character)) : nil
    }

    private static let tones: ClosedRange<UInt32> = 0x1F3FB...0x1F3FF

    /// Slack has a picture of its own for this name, and no character.
    private static let aliases = ["simple_smile": "slightly_smiling_face"]

    /// Longer suffixes come first, because they end in the shorter ones.
    private static let toneSuffixes: [(suffix: String, tone: Int)] = [
        ("_medium_light_skin_tone", 3), ("_medium_dark_skin_tone", 5), ("_light_skin_tone", 2),
        ("_medium_skin_tone", 4), ("_dark_skin_tone", 6),
    ]

    private static func splitTone(_ name: Substring) -> (base: String, tone: Int?) {
        if let colon = name.firstIndex(of: ":"), name[colon...].hasPrefix("::skin-tone-") {
            return (String(name[..<colon]), name[colon...].dropFirst(12).first?.wholeNumberValue)
        }
        guard let (suffix, tone) = Self.toneSuffixes.first(where: { name.hasSuffix($0.suffix) }) else {
            return (String(name), nil)
        }
        return (String(name.dropLast(suffix.count)), tone)
    }

    private static let names: [[UInt32]: String] = EmojiTable.entries.reduce(into: [:]) { names, entry in
        names[Self.key(entry.emoji)] = entry.names.first
    }

    /// The code points without skin tones and variation selectors.
    private static func key(_ emoji: String) -> [UInt32] {
        emoji.unicodeScalars.map(\.value).filter { !Self.tones.contains($0) && $0 != 0xFE0E && $0 != 0xFE0F }
    }
}
