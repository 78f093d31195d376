import JSON
import Testing

@testable import SlackFormat

@Suite struct HiddenMentionsTests {
    @Test(
        arguments: [
            (#""text":"Failed <@ben>, <@ben>.""#, "Log", "@ben\nLog", ["ben"]),
            (#""text":"Failed <@ben> <@ada>""#, "Ask <@ada>", "@ben\nAsk @ada", ["ada", "ben"]),
            (#""text":"Failed <@ben>""#, "Ask @ben", "Ask @ben", ["ben"]),
            (#""text":"Failed @ben""#, "Log", "Log", []),
            (#""text":"Failed @ben, `@ada`","link_names":true"#, "Log", "@ben\nLog", []),
            (#""text":"<!here> Failed""#, "Log", "@here\nLog", []),
            (#""text":"<!here> Failed""#, "<!channel> Log", "@channel Log", []),
        ] as [(String, String, String, [String])])
    func `mentions beside blocks are kept`(members: String, section: String, text: String, mentioned: [String]) throws {
        let body = #"{\#(members),"blocks":[{"type":"section","text":{"type":"mrkdwn","text":"\#(section)"}}]}"#
        let payload = try #require(try JSONValue(parsing: body).asObject)
        let post = try HookPost(slack: payload, names: MrkdwnNames(user: { id, _ in id }))
        #expect(post.text == text)
        #expect(post.mentioned == mentioned)
        #expect((post.call != nil) == members.contains("<!"))
    }
}
