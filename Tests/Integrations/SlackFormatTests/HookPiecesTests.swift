import ChatModel
import Markdown
import Testing

@testable import SlackFormat

/// Texts that one message cannot hold.
@Suite struct HookPiecesTests {
    private static func pieces(_ text: String) -> [String] {
        let pieces = HookPost(text).pieces().map(\.text)
        #expect(pieces.allSatisfy { $0.utf8.count <= MessageContent.textBytesMax })
        return pieces
    }

    @Test func `what fits stays whole`() {
        let text = String(repeating: "a", count: MessageContent.textBytesMax)
        #expect(Self.pieces(text) == [text])
        #expect(Self.pieces(" \n").isEmpty)
    }

    @Test(arguments: [("word", " "), ("a line", "\n"), ("🎉", ""), ("語", "")])
    func `nothing is lost`(word: String, separator: String) {
        let text = Array(repeating: word, count: 12_000).joined(separator: separator)
        let pieces = Self.pieces(text)
        #expect(pieces.count > 1 && pieces.joined(separator: separator) == text)
    }

    @Test func `a code block is opened again`() {
        let pieces = Self.pieces("```swift\n" + String(repeating: "let a = *b\n", count: 4_000) + "```")
        #expect(pieces.count == 3 && pieces.allSatisfy { $0.hasPrefix("```swift\nlet") && $0.hasSuffix("b\n```") })
    }

    @Test func `a table repeats its header`() {
        let header = "| a | b |\n| --- | --- |\n"
        let pieces = Self.pieces(header + String(repeating: "| 1 | 2 |\n", count: 700))
        #expect(pieces.count == 2 && pieces.allSatisfy { $0.hasPrefix(header + "| 1") })
    }

    @Test func `no message has more links than are formatted`() {
        let pieces = Self.pieces((0..<120).map { "[run \($0)](https://a.example/\($0))" }.joined(separator: " "))
        #expect(pieces.map { MessageParser.parse($0, mentions: [], broadcast: nil).links.count } == [50, 50, 20])
    }

    @Test func `each piece mentions whom it names, and the first calls everybody`() {
        var post = HookPost("@ada " + String(repeating: "word ", count: 4_000) + "@ben")
        post.mentioned = ["ada", "ben"]
        post.call = .here
        #expect(post.pieces().map(\.mentioned) == [["ada"], ["ben"]])
        #expect(post.pieces().map(\.call) == [.here, nil])
    }

    @Test(arguments: [String(repeating: "word ", count: 40_000), String(repeating: "https://a.example/ ", count: 600)])
    func `a text beyond ten messages is shortened and says so`(text: String) throws {
        let post = try HookPost(text).fitting()
        let texts = ([post] + post.continuations).map(\.text)
        #expect(texts.count == 10 && texts.allSatisfy { $0.utf8.count <= MessageContent.textBytesMax })
        #expect(texts.map { $0.hasSuffix(HookPost.shorteningNote) } == Array(repeating: false, count: 9) + [true])
    }

    @Test(arguments: [nil, "a thread"])
    func `what cannot be continued is shortened and stays code`(thread: String?) throws {
        var long = HookPost("```\n" + String(repeating: "line\n", count: 5_000) + "```")
        long.thread = thread
        let post = try long.fitting().inOneMessage
        #expect(post.continuations.isEmpty && post.text.utf8.count <= MessageContent.textBytesMax)
        #expect(post.text.hasSuffix("line\n```" + HookPost.shorteningNote))
        #expect(try HookPost("short").fitting().inOneMessage.text == "short")
    }
}
