import ChatModel
import Testing

@testable import SlackFormat

@Suite struct SlackEmojiTests {
    @Test(
        arguments: [
            (":thumbsup:", "👍"), ("wave::skin-tone-3", "👋🏼"), ("wave_medium_dark_skin_tone", "👋🏾"),
            ("tada::skin-tone-2", "🎉"), ("simple_smile", "🙂"), ("our_logo", nil), ("", nil),
        ] as [(String, String?)])
    func `names give emoji`(name: String, emoji: String?) { #expect(SlackEmoji.emoji(named: name) == emoji) }

    @Test(arguments: [("👍", "+1"), ("👋🏼", "wave::skin-tone-3"), ("❤", "heart"), ("a", nil)] as [(String, String?)])
    func `emoji give Slack's first name`(emoji: String, name: String?) { #expect(SlackEmoji.name(of: emoji) == name) }

    @Test func `every emoji survives the round trip`() {
        let lost = EmojiTable.entries.map(\.emoji).filter {
            SlackEmoji.name(of: $0).flatMap(SlackEmoji.emoji(named:)) != $0
        }
        #expect(lost == [])
    }
}
