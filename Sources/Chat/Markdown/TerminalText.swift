import ChatModel

extension MessageParser {
    /// The text with standard emoji as characters and without the backslashes of escapes. Other markup stays, because it is
    /// all the formatting that a terminal shows.
    package static func terminalText(_ text: String) -> String {
        let units = Array(text.utf16)
        var shown: [UInt16] = []
        var next = 0
        for entity in Self.parse(text, mentions: [], broadcast: nil).entities {
            if entity.kind == .escape {
                shown += units[next..<entity.offset]
                next = entity.offset + entity.opening
            } else if case .emoji(let name) = entity.kind,
                let emoji = Self.skinTones[name] ?? EmojiTable.find(name)?.emoji
            {
                shown += units[next..<entity.offset]
                shown += emoji.utf16
                next = entity.end
            }
        }
        return String(decoding: shown + units[next...], as: UTF16.self)
    }

    private static let skinTones = [
        "skin-tone-2": "\u{1F3FB}", "skin-tone-3": "\u{1F3FC}", "skin-tone-4": "\u{1F3FD}", "skin-tone-5": "\u{1F3FE}",
        "skin-tone-6": "\u{1F3FF}",
    ]
}
