import ChatModel
import ClusterModel
import Testing

@testable import Markdown

/// Channels that a text names.
@Suite struct ChannelWordTests {
    private func names(_ text: String) -> [String] { ChannelWord.words(in: text).map(\.name) }

    @Test(
        arguments: [
            ("#general, (#plans) and #große-reise.", ["general", "plans", "große-reise."]),
            ("C#lang &#39; a/#b #123 # #-x #️⃣ #", []),
            ("`#code` https://a.example/#part #2027-plans", ["2027-plans"]),
            ("# Heading\n#general", ["general"]),
            ("<#chn_00000000000000000000000002>", []),
            ("#会議 今日", ["会議"]),
        ] as [(String, [String])])
    func `a name follows its sign, outside of words, code and addresses`(text: String, names: [String]) {
        #expect(self.names(text) == names)
    }

    private let general = ChannelID(high: 0, low: 2)

    private func entities(_ text: String, named names: String...) -> [TextEntity] {
        MessageParser.parse(text, mentions: names.map { Mention(channel: self.general, name: $0) }, broadcast: nil)
            .entities
    }

    @Test func `only a name that was resolved is a reference`() {
        #expect(
            self.entities("see #General. #other", named: "General") == [
                .init(.channel(self.general), offset: 4, length: 8)
            ])
        #expect(
            self.entities("🐦 #große-reise!", named: "große-reise") == [
                .init(.channel(self.general), offset: 3, length: 12)
            ])
        #expect(self.entities("#general", named: "plans") == [])
        let parsed = MessageParser.parse(
            "#general", mentions: [Mention(channel: self.general, name: "general")], broadcast: nil)
        #expect(parsed.mentions.isEmpty, "a channel is nobody")
    }

    @Test func `emphasis may end behind a name, and an address may begin within one`() {
        #expect(
            self.entities("_see #general_", named: "general").map(\.kind) == [.italic, .channel(self.general)])
        #expect(self.entities("#https://a.example", named: "plans").map(\.kind) == [.link(url: "https://a.example")])
    }
}
