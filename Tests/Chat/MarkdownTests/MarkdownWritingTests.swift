import Testing

@testable import Markdown

/// Text of strangers within our own marks.
@Suite struct MarkdownWritingTests {
    private func entities(_ text: String) -> [TextEntity] {
        MessageParser.parse(text, mentions: [], broadcast: nil).entities
    }

    @Test(arguments: [
        "a plain title", "snake_case and 2*3*4", "5 * 3 = 15", "C:\\data\\logs", "\\\\server\\share", "<stdin> & <eof>",
        "[FIRING:2] High (api)", "ada@example.com", "@everyone look", "naïve “café” 数据库", "100% ok, a < b > c",
        "see https://example.com/_a_?b=*c*~d now", "10:30:00",
    ])
    func `what means nothing stays as it is`(text: String) {
        #expect(MarkdownWriting.plain(text) == text)
    }

    @Test(arguments: [
        ("*a*", "\\*a\\*"), ("__init__", "\\_\\_init\\_\\_"), ("~~no~~", "\\~\\~no\\~\\~"), ("`a`", "\\`a\\`"),
        ("[a](https://b.example)", "[a\\](https://b.example)"), ("<https://b.example>", "\\<https://b.example>"),
        ("<#chn_00000000000000000000000002>", "\\<#chn_00000000000000000000000002>"), ("\\*a*", #"\\\*a\*"#),
        (#"*C:\temp*"#, #"\*C:\\temp\*"#), (#"C:\temp\"#, #"C:\\temp\\"#),
    ])
    func `marks get a backslash`(text: String, expected: String) {
        #expect(MarkdownWriting.plain(text) == expected)
    }

    @Test func `code of titles may stay`() {
        #expect(
            MarkdownWriting.plain("show `--a*b*` and ` or ``", keepsCode: true) == "show `--a*b*` and \\` or \\`\\`")
    }

    /// Texts of marks alone are the worst.
    @Test func `no text becomes markup`() {
        let pieces = [
            "*", "**", "_", "~", "`", "```", "[", "]", "(", ")", "](https://a.example)", "<", ">", "<#chn_", "\\", " ",
            "a",
            "b.c", "é", "数", "🎉", "https://a.example/", "www.a.example", "@ada", ":x:", "1", "-", "#", "'",
            "<#chn_00000000000000000000000002>", "mailto:a@b.example",
        ]
        var state: UInt64 = 7
        func next(_ bound: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % bound
        }
        for _ in 0..<3_000 {
            let text = (0..<(1 + next(12))).map { _ in pieces[next(pieces.count)] }.joined()
            let plain = MarkdownWriting.plain(text)
            let found = self.entities("x \(plain) x").filter { entity in
                switch entity.kind {
                case .emoji, .escape: false
                case .link: entity.opening > 0
                default: true
                }
            }
            #expect(found.isEmpty, "\(text)")
            #expect(plain.filter { $0 != "\\" } == text.filter { $0 != "\\" })
        }
    }

    @Test(arguments: [
        ("a title", "https://example.com/a"), ("[bot] x", "https://example.com/dependabot[bot]"),
        ("a ] b [ c", "https://example.com/a(b"), ("ends with \\", "https://example.com/q?a=<b>&c=\"d\""),
        ("*bold*", "https://example.com/ä b#c|d"), ("https://other.example", "HTTPS://example.com/`x`"),
        ("ada", "mailto:ada@example.com"),
    ])
    func `a link has all of its text`(text: String, address: String) throws {
        let link = MarkdownWriting.link(text, to: address)
        let entity = try #require(self.entities("x **\(link)** x").first { $0.opening == 1 })
        if case .link = entity.kind {} else { Issue.record("\(link)") }
        #expect(entity.length == link.utf16.count)
        #expect(self.entities("x \(MarkdownWriting.bold(link)) x").first?.kind == .bold)
    }

    @Test(arguments: [
        "", "javascript:alert(1)", "ftp://example.com", "https://", "https://known.example@other.example", "/path",
        "https://example.com/" + String(repeating: "a", count: 2_048),
    ])
    func `an address that leads nowhere leaves the text`(address: String) {
        #expect(MarkdownWriting.link("a", to: address) == "a")
    }
}
