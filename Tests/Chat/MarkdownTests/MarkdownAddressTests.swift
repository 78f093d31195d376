import JSON
import Testing

@testable import Markdown

/// Where addresses end that people paste into a sentence.
@Suite struct MarkdownAddressTests {
    private func links(_ text: String) -> [String] { MessageParser.parse(text, mentions: [], broadcast: nil).links }

    @Test(arguments: [
        "http://example.com/a{b}c", "https://example.com/?filter[name]=a", "https://example.com/{id}/[x](y)",
        "https://kibana.example/app#/?_g=(filters:!(),time:(from:now-15m,to:now))",
        "https://en.example/wiki/Swift_(bird)", "https://example.com/css?family=A|B:400^",
        "https://example.com/a;b=1,2/c'd",
        "http://localhost:8080/a_b__c/~d", "https://example.com/@ben/1", "https://example.com/%E8%B7%AF?q=%20",
        "https://b\u{FC}cher.example/stra\u{DF}e", "https://\u{4F8B}\u{3048}.jp/\u{8DEF}",
        "https://example.\u{4E2D}\u{56FD}/",
        "https://ko.example/wiki/\u{D55C}\u{AD6D}", "https://example.com/?q=\u{6771}\u{4EAC}&l=ja",
        "https://\u{43F}\u{440}\u{438}\u{43C}\u{435}\u{440}.\u{440}\u{444}/\u{430}", "https://example.com/a#b-c",
        "https://1.1.1.1/",
        "mailto:ada@example.com?subject=a", "https://example.com/a/",
    ])
    func `an address is taken whole`(text: String) {
        #expect(self.links(text) == [text])
        for (before, behind) in [
            ("(", ")"), ("[", "]"), ("{", "}"), ("see ", "."), ("\"", "\""), ("'", "'"), ("**", "**"),
            ("\u{300C}", "\u{300D}"),
            ("<", ">"), ("(see ", "), and"), ("", "\u{3002}"), ("", "\u{FF0C}\u{8C22}\u{8C22}"),
            ("\u{8BF7}\u{770B}", " "), ("[a](", ")"),
            ("|", "|"), ("", "..."), ("", "\u{2026}"), ("", "?!"), ("- ", "\nb"), ("> ", "\r\n"),
        ] {
            #expect(self.links(before + text + behind) == [text], "\(before)\(behind)")
        }
    }

    @Test(
        arguments: [
            // What is written in scripts without blanks goes on directly behind it.
            ("https://example.com\u{C5D0}\u{C11C} \u{BCF4}\u{C138}\u{C694}", "https://example.com"),
            ("https://example.com/a\u{C5D0}\u{C11C}", "https://example.com/a"),
            ("https://example.com/a.html\u{3092}\u{898B}\u{3066}", "https://example.com/a.html"),
            ("http://localhost:8080\u{3067}\u{3059}", "http://localhost:8080"),
            ("https://example.com/a?b=1\u{8BF7}\u{770B}", "https://example.com/a?b=1"),
            ("(https://example.com/a)\u{C5D0}\u{C11C}", "https://example.com/a"),
            ("https://example.com/a!\u{8C22}\u{8C22}", "https://example.com/a"),
            ("**https://example.com/a**\u{8C22}\u{8C22}", "https://example.com/a"),
            ("https://example.com/a\u{0E04}\u{0E23}\u{0E31}\u{0E1A}", "https://example.com/a"),
            // Brackets that it did not open, or that no host has.
            ("https://example.com[1]", "https://example.com"),
            ("https://example.com{a}", "https://example.com"),
            ("{\"a\":\"https://example.com/b\"}", "https://example.com/b"),
            ("{a: https://example.com/b}, c", "https://example.com/b"),
            ("https://example.com/a](b", "https://example.com/a"),
            ("https://example.com/a[", "https://example.com/a"),
            ("(https://example.com/a_(b))c", "https://example.com/a_(b)"),
            ("https://example.com/a\u{1F44D}", "https://example.com/a"),
            ("https://example.com/a<br>", "https://example.com/a"),
        ])
    func `a sentence is no part of it`(text: String, expected: String) {
        #expect(self.links(text) == [expected])
    }

    @Test(
        arguments: [
            ("www.example.com", ["http://www.example.com"]),
            ("see www.example.com/a?b=c.", ["http://www.example.com/a?b=c"]),
            ("(www.example.com)", ["http://www.example.com"]), ("*www.example.com*", ["http://www.example.com"]),
            ("Web:www.example.com", ["http://www.example.com"]),
            ("\u{8BF7}\u{770B}www.example.com\u{3002}", ["http://www.example.com"]),
            ("www.example.com\u{C5D0}\u{C11C}", ["http://www.example.com"]), ("...www.a.b", ["http://www.a.b"]),
            ("WWW.Example.com", ["http://WWW.Example.com"]), ("> www.a.b", ["http://www.a.b"]),
            ("1. www.a.b", ["http://www.a.b"]),
            ("[www.a.b](https://c.example)", ["https://c.example"]), ("https://www.a.b", ["https://www.a.b"]),
            ("awww.a.b www. www.. www a.www.b.c /www.a.b //www.a.b a@www.a.b www.a@b \\www.a.b `www.a.b` www", []),
        ] as [(String, [String])])
    func `www begins an address`(text: String, expected: [String]) {
        #expect(self.links(text) == expected)
    }
}
