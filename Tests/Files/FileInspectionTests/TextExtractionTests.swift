import Testing

@testable import FileInspection

@Suite struct TextExtractionTests {
    @Test(arguments: [
        ("\u{FEFF}a;b\r\n\r\n\tc\u{C}", "a;b c"), ("\u{1B}[1;31merror\u{1B}[0m: x", "error: x"),
        ("Ver\u{AD}trag\u{A0}1\0\u{1}2", "Vertrag 1 2"), ("\u{1B}[日本", "日本"), (" \n", ""),
        ("inter\u{2010}\nnation\u{AD}\nal a\u{2010}b", "international a\u{2010}b"),
    ])
    func `text becomes one line of words`(output: String, text: String) {
        #expect(SearchableText.of(Array(output.utf8)) == text)
    }

    @Test func `a long text ends with a whole word or character`() {
        #expect(SearchableText.of(Array("one catalog".utf8), limit: 7) == "one")
        #expect(SearchableText.of(Array("one cat log".utf8), limit: 7) == "one cat")
        #expect(SearchableText.of(Array("日本語".utf8), limit: 7) == "日本")
    }

    @Test(
        arguments: [
            ([0xFF, 0xFE, 0x61, 0, 0xE5, 0x65, 0x62], "a日"), ([0xFE, 0xFF, 0, 0x61, 0x65, 0xE5], "a日"),
            ([0x47, 0x72, 0xF6, 0xDF, 0x65, 0x20, 0x80, 0x81, 0x21], "Größe €\u{FFFD}!"),
            ([0x89, 0xEF, 0x8B, 0x63, 0x82], "会議"), ([0xC3, 0xA9, 0xC3, 0xA8, 0xFF], "éè\u{FFFD}"), ([], ""),
        ] as [([UInt8], String)])
    func `the encoding is detected`(bytes: [UInt8], text: String) {
        #expect(TextDecoder().decode(bytes) == text)
    }
}
