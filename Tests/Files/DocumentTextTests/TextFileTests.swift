import Testing
import WebText

@testable import DocumentText

@Suite struct TextFileTests {
    private func read(_ bytes: some Sequence<UInt8>, isHTML: Bool = false) -> String {
        String(decoding: TextFile().read(Array(bytes), isHTML: isHTML).text, as: UTF8.self)
    }

    @Test(
        arguments: [
            ([0xFF, 0xFE, 0x61, 0, 0xE5, 0x65, 0x62], "a日\u{FFFD}"), ([0xFE, 0xFF, 0, 0x61, 0x65, 0xE5], "a日"),
            ([0x47, 0x72, 0xF6, 0xDF, 0x65, 0x20, 0x80, 0x81, 0x21], "Größe €\u{FFFD}!"),
            ([0x89, 0xEF, 0x8B, 0x63, 0x98, 0x5E], "会議録"), ([0xC3, 0xA9, 0xC3, 0xA8, 0xFF], "éè\u{FFFD}"), ([], ""),
            ([0xD0, 0xEE, 0xEC, 0xE0, 0xF8, 0xEA, 0xE0], "Ромашка"),
            ([0xE9, 0xF8, 0xE5, 0xF9, 0xEC, 0xE9, 0xED], "ירושלים"),
            ([0xB1, 0xB1, 0xBE, 0xA9, 0xB9, 0xAB, 0xCB, 0xBE], "北京公司"),
        ] as [([UInt8], String)])
    func `the encoding is detected, also without uchardet`(bytes: [UInt8], text: String) {
        #expect(self.read(bytes) == text)
        let decoded = EncodingDetector(library: nil).encoding(of: bytes).decode(bytes) ?? []
        #expect(String(decoding: decoded, as: UTF8.self).drop { $0 == "\u{FEFF}" } == text)
    }

    @Test(arguments: [
        ("<!DOCTYPE html><style>p { color: red }</style><p>Gr&ouml;<b>&szlig;e</b><br>1 < 2", "Größe 1 < 2"),
        ("<script>if (a<b) run()</script>a<!-- hidden -->b<td>c<img alt='d &amp; e'>", "ab c d & e "),
        ("<p>cut<script>never closed", "cut "), ("<", "<"), ("<!", ""),
    ])
    func `a page has the words that a browser shows`(page: String, text: String) {
        #expect(self.read(page.utf8, isHTML: true) == text)
    }

    @Test(arguments: [
        ("<a b=\"M&#252;ller\">R&amp;D ?x&copy=2</a>", "<a b=\"Müller\">R&D ?x&copy=2</a>"),
        (#"{"a": "K\u00fcndigung\nneu \ud83d\ude00 C:\\new"}"#, #"{"a": "Kündigung neu 😀 C:\new"}"#),
        (#"[12:00] C:\new &amp; \u00fc"#, #"[12:00] C:\new &amp; \u00fc"#),
    ])
    func `escapes are resolved only in the format that has them`(file: String, text: String) {
        #expect(self.read(file.utf8) == text)
    }

    @Test func `a mail has its headers, text parts and the names of attachments`() {
        let mail = """
            Received: from relay
            From: a@example.org
            Subject: =?utf-8?Q?K=C3?=
             =?utf-8?B?vG5kaWd1bmc=?= heute
            Content-Type: multipart/mixed; boundary="b;1"

            preamble
            --b;1
            Content-Type: text/plain; charset=iso-8859-1
            Content-Transfer-Encoding: quoted-printable

            Gr=F6=
            =DFe
            --b;1
            Content-Type: text/html
            Content-Transfer-Encoding: base64

            PGI+Ym9sZDwvYj4=
            --b;1
            Content-Type: image/png
            Content-Disposition: attachment; filename*0*=utf-8''Pl%C3%A4; filename*1=ne.png

            AAAA
            --b;1--
            """
        #expect(self.read(mail.utf8) == "a@example.org Kündigung heute Größe bold Pläne.png ")
        for length in 0..<mail.utf8.count { #expect(self.read(mail.utf8.prefix(length)).utf8.count <= length + 1) }
    }

    @Test(arguments: [
        ("an international line", "an inter-\nnational line", "an international line \u{2063}[inter-national]"),
        ("see INV20417.", "see INV-\n20417.", "see INV-20417. \u{2063}[INV20417]"),
        ("Ver-\n\u{C}trag", "Ver-\n\u{C}trag", "Ver-\n\u{C}trag \u{2063}[Vertrag Ver-trag]"),
        ("a -\nb", "a -\nb", "a -\nb"),
        ("pages 15 of 15 May", "pages 1-\n5 of 15 May", "pages 15 of 15 May \u{2063}[1-5]"),
    ])
    func `a broken word has both readings`(text: String, lines: String, completed: String) {
        #expect(BrokenWords.completed(Array(text.utf8), lines: Array(lines.utf8)) == Array(completed.utf8))
    }
}
