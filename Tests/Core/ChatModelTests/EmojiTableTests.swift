import ClusterModel
import Testing

@testable import ChatModel

@Suite struct EmojiTableTests {
    /// Replicas with different tables would apply the same log entry differently.
    @Test func `the table of data version 4 never changes`() {
        let hash = EmojiTable.rows.withUTF8Buffer { bytes in
            bytes.reduce(UInt64(0xCBF2_9CE4_8422_2325)) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        }
        #expect(hash == 0xE19E_FDF1_2A5E_5C46)
    }

    @Test(arguments: [
        ("yum", "😋"), ("YUM", "😋"), ("flag-de", "🇩🇪"), ("umbrella", "☂️"), ("+1::skin-tone-3", "👍🏼"),
        ("v::skin-tone-6", "✌🏿"), ("woman-shrugging::skin-tone-2", "🤷🏻‍♀️"),
        ("people_holding_hands::skin-tone-4", "🧑🏽‍🤝‍🧑🏽"),
    ])
    func `resolves a name`(name: String, emoji: String) {
        #expect(EmojiNames.standard.resolve(name).utf8.elementsEqual(emoji.utf8))
    }

    @Test(arguments: [
        "", ":", "::", "yum:", "party-parrot", "fire::skin-tone-2", "wave::skin-tone-7", "wave:skin-tone-2", "😋",
        "\u{212A}ey",
    ])
    func `leaves other text unchanged`(text: String) {
        #expect(EmojiNames.standard.resolve(text).utf8.elementsEqual(text.utf8))
    }

    @Test func `each name occurs once`() {
        let names = EmojiTable.entries.flatMap(\.names)
        #expect(Set(names).count == names.count)
    }

    @Test func `the names of data version 2 keep their meaning`() {
        for name in EmojiSpelling.names.flatMap(\.names) {
            #expect(EmojiTable.find(name).map { EmojiSpelling.key($0.emoji) } == EmojiSpelling.key(name), "\(name)")
            let toned = name + "::skin-tone-3"
            #expect(
                EmojiSpelling.key(toned) == Array(toned.utf8)
                    || EmojiSpelling.key(EmojiNames.standard.resolve(toned)) == EmojiSpelling.key(toned), "\(toned)")
        }
    }

    @Test func `a custom emoji shadows a standard name only with another meaning`() throws {
        let custom = [("leaf", "🍃"), ("parrot", "🎉"), ("tada", "🍕"), ("yum", "😋")].map { name, alias in
            EmojiRecord(name: name, alias: alias, createdBy: UserID(high: 1, low: 1), createdAt: .zero)
        }
        let names = EmojiNames(custom: custom)
        #expect(names.shadowed == ["parrot"] && names.resolve("parrot") == "parrot")
        let stored: [UInt8] = [30, 1, 6] + Array("parrot".utf8)
        #expect(ShardEffect.emojiNamesChanged(names).encoded == stored)
        #expect(try ShardEffect(encoded: stored) == .emojiNamesChanged(names))
    }
}
