import ClusterModel

/// What emoji names mean in a workspace from data version 4 on: those of `EmojiTable`, except where a custom emoji
/// had the name first.
package struct EmojiNames: Hashable, Sendable {
    /// Standard names that mean a custom emoji. Sorted.
    package let shadowed: [String]

    /// For a workspace in which no custom emoji has a standard name.
    package static let standard = EmojiNames(custom: [])

    /// - Parameter custom: All custom emoji, sorted by name.
    package init(custom: [EmojiRecord]) {
        self.shadowed = custom.filter { Self.shadows(name: $0.name, alias: $0.alias) }.map(\.name)
    }

    /// Whether a custom emoji would give another meaning to a name that `EmojiTable` has added.
    package static func shadows(name: String, alias: String) -> Bool {
        guard let standard = EmojiTable.find(name), EmojiSpelling.key(name).elementsEqual(name.utf8) else {
            return false
        }
        return EmojiSpelling.key(standard.emoji) != EmojiSpelling.key(EmojiTable.find(alias)?.emoji ?? alias)
    }

    /// The character that a standard name means. Any other text is returned unchanged.
    package func resolve(_ text: String) -> String {
        guard let found = EmojiTable.find(text), !self.shadowed.contains(found.name) else { return text }
        return found.emoji
    }
}

extension EmojiNames: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.writeCount(self.shadowed.count)
        for name in self.shadowed { writer.write(name) }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        var names: [String] = []
        for _ in 0..<(try reader.readCount()) { names.append(try reader.read(String.self, max: WireLimits.name)) }
        self.shadowed = names
    }
}
