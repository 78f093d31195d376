import Testing

@testable import Markdown

/// Code as CommonMark 0.31 tells it apart (4.5 and 6.1), as far as chat has it.
@Suite struct MarkdownCodeTests {
    /// What a reader is shown as code.
    private func code(_ text: String) -> [String] {
        let units = Array(text.utf16)
        return MessageParser.parse(text, mentions: [], broadcast: nil).entities.compactMap { entity in
            let inner = units[(entity.offset + entity.opening)..<(entity.end - entity.closing)]
            switch entity.kind {
            case .pre(let language): return (language ?? "") + "|" + String(decoding: inner, as: UTF16.self)
            case .code: return String(decoding: inner, as: UTF16.self)
            case .bold, .italic, .strike, .quote, .heading, .listItem, .link, .mention, .broadcast, .channel, .emoji,
                .messageLink, .task, .rule, .tableRow, .tableDelimiter, .escape, .group:
                return nil
            }
        }
    }

    @Test(
        arguments: [
            ("```\n<\n >\n```", ["|<\n >"]),
            ("~~~\n<\n >\n~~~", ["|<\n >"]),
            // Of its own kind, and no shorter.
            ("```\na\n~~~\n```", ["|a\n~~~"]),
            ("~~~\na\n```\n~~~", ["|a\n```"]),
            ("````\na\n```\n``````\nb", ["|a\n```"]),
            ("~~~~\na\n~~~\n~~~~\nb", ["|a\n~~~"]),
            // To the end, if nothing closes it.
            ("```", ["|"]),
            ("`````\n\n```\na", ["|\n```\na"]),
            ("~~~\na\n", ["|a\n"]),
            ("```\na\n```b\nc", ["|a\n```b\nc"]),
            ("~~~~~\na\n~~~ ~~", ["|a\n~~~ ~~"]),
            ("```\n\n  \n```", ["|\n  "]),
            ("```\n```\nb", ["|"]),
            // A fence may be moved in by three blanks, its code is as it is.
            ("   ```\n   a\n  ```\nb `c`", ["|   a", "c"]),
            ("```\na\n    ```\nb", ["|a\n    ```\nb"]),
            ("```\na\n\t```\nb", ["|a\n\t```\nb"]),
            ("```\na\n```  \t\nb `c`", ["|a", "c"]),
            ("```\r\na\r\n```\r\nb `c`", ["|a", "c"]),
            // It interrupts a paragraph and any other line.
            ("a\n```\nb\n```\nc", ["|b"]),
            ("# a\n~~~\nb\n~~~\n# c", ["|b"]),
            ("it`s\n```\na`b\n```", ["|a`b"]),
            // The language.
            ("```ruby\na\n```", ["ruby|a"]),
            ("~~~~    ruby  \na\n~~~~~~~", ["ruby|a"]),
            ("````;\n````", ["|;"]),
            ("~~~ a ``` ~~~\nb\n~~~", ["| a ``` ~~~\nb"]),
            ("```\n``` a\n```", ["|``` a"]),
            // In a quote it ends with the quote, in a list it stands below the item.
            ("> ```\n> a\n\nb `c`", ["|> a", "c"]),
            ("> ```\na `b`", ["|", "b"]),
            ("> ~~~\n> a\n> ~~~\n`b`", ["|> a", "b"]),
            ("- ```c\n  a\n  ```\n- `b`", ["c|  a", "b"]),
            ("10. ```\n    a\n    ```\n`b`", ["|    a", "b"]),
            ("- a\n  - b\n    ```\n    c\n    ```\n`d`", ["|    c", "d"]),
        ] as [(String, [String])])
    func `a block ends at its own fence, or where what it stands in ends`(text: String, expected: [String]) {
        #expect(self.code(text) == expected)
    }

    @Test(
        arguments: [
            ("`a`", ["a"]),
            ("`` a ` b ``", ["a ` b"]),
            ("` `` `", ["``"]),
            ("`  ``  `", [" `` "]),
            ("` a`", [" a"]),
            ("` ` `  `", [" ", "  "]),
            (#"`a\`b`"#, [#"a\"#]),
            ("``a`b``", ["a`b"]),
            ("` a `` b `", ["a `` b"]),
            ("*a`*`", ["*"]),
            ("[a`](/b)`", ["](/b)"]),
            ("`<a href=\"`\">`", ["<a href=\""]),
            ("`a``b``", ["b"]),
            ("`a", []),
            ("a ``` b ``` c", ["| b "]),
            // Behind other text, a run that something follows is a word of it.
            ("use ``` for code\n```\na\n```", ["|a"]),
            ("log: ```\na\n``` and `b`", ["|a", "b"]),
            ("log: ```a b\nc``` and `b`", ["|a b\nc", "b"]),
            ("``` a ``` b", ["| a "]),
            ("a ```", []),
            ("a ```\nb", []),
        ] as [(String, [String])])
    func `code in a line is between equal runs of backticks`(text: String, expected: [String]) {
        #expect(self.code(text) == expected)
    }

    @Test(arguments: [
        "```\nfence = '```'\n@channel restart\n```", "```\n@channel restart", "~~~\n```\n@channel\n~~~",
        "````\n```\n@all\n```\n````",
        "```sh\n@here\n```x\n@here", "> ```\n> @channel\n> ```", "- ```\n  @all", "`@channel`", "``@all``",
        "log: ```\n@channel\n```",
        "``` @channel",
    ])
    func `code calls nobody`(text: String) {
        #expect(MentionText.words(text) == [])
        #expect(MentionText.words(text + "\n\n@ben").count <= 1)
    }

    @Test(arguments: [
        "```\na\n```\n@ben", "> ```\n> a\n@ben", "a ``` b\n@ben", "\\`@ben`", "```a``` @ben", "~~a~~ @ben",
        "~~~\n~~~\n@ben",
    ])
    func `whoever is named behind it is called`(text: String) {
        #expect(MentionText.words(text).map(\.name) == ["ben"])
    }
}
