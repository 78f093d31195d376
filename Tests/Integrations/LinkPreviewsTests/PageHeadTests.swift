import Testing

@testable import LinkPreviews

struct PageHeadTests {
    private func head(_ page: String) -> PageHead {
        PageHead(reading: Array(page.utf8), contentType: "text/html; charset=utf-8")
    }

    @Test func `a page is shown as it describes itself`() {
        let head = self.head(
            """
            <!DOCTYPE html><!-- <title>not this</title> --><HTML><head><script>var a = "<title>nor this</title>"</script>
            <title>Kingfishers &amp; other birds</title>
            <meta property="og:title" content='The "kingfisher"'><meta name=description content=Blue>
            <meta content="It dives.&#10;&#x1F426;" property="og:description"/><meta property="og:site_name" content="Birds">
            <meta property="og:image" content="a.png?w=1&copy=2&amp;h=3"></head><body><title>and not this</title>
            """)
        #expect(head.title == "The \"kingfisher\"" && head.about == "It dives. 🐦" && head.site == "Birds")
        #expect(head.picture == "a.png?w=1&copy=2&h=3")
    }

    @Test(
        arguments: [
            ("<title>\n  Two\n words </title>", "Two words"), ("<title> </title>", nil), ("", nil),
            ("<html><body><svg><title>icon</title></svg><svg/><title>late</title>", "late"),
            ("<title>&lt;b&gt; &unknown; & &#xD800; AT&T</title>", "<b> &unknown; & \u{FFFD} AT&T"),
            ("<title>gu&iacute;a &euro; &copy2020 it&#146;s &#8364</title>", "guía € ©2020 it’s €"),
        ] as [(String, String?)])
    func `the title is what a browser shows`(page: String, title: String?) {
        #expect(self.head(page).title == title)
    }

    @Test func `long texts are cut`() {
        let page = "<title>\(String(repeating: "ä", count: 400))</title>"
        #expect(self.head(page).title?.count == PageHead.titleLengthMax)
    }

    @Test(
        arguments: [
            ("text/html;charset=iso-8859-1", "", [0x4B, 0xE4, 0x92, 0x80], "Kä’€"),
            ("text/html", "<meta charset=Shift_JIS>", [0x93, 0xFA, 0x96, 0x7B], "日本"),
            ("text/html; charset=\"windows-1251\"", "<meta charset=utf-8>", [0xC4, 0xE0], "Да"),
            ("text/html", "<meta http-equiv=Content-Type content='text/html; charset=koi8-r'>", [0xE4, 0xC1], "Да"),
            ("text/html", "<meta charset=utf-16>", [0xC3, 0xA4], "ä"),
            ("text/html", "", [0x4B, 0xE4, 0x73, 0x65], "Käse"), ("text/html", "", [0xC4, 0xE0], nil),
        ] as [(String, String, [UInt8], String?)])
    func `encodings are found as a browser finds them`(type: String, meta: String, bytes: [UInt8], title: String?) {
        let page = Array("\(meta)<title>".utf8) + bytes + Array("</title>".utf8)
        #expect(PageHead(reading: page, contentType: type).title == title)
    }

    @Test func `only a prompt refresh is a redirect`() {
        #expect(self.head("<meta http-equiv=refresh content=\"0; URL='next.html'\">").redirect == "next.html")
        #expect(self.head("<meta http-equiv=refresh content='300; url=/login'>").redirect == nil)
    }

    @Test func `every beginning of a page can be read`() {
        let page = Array(
            "<!--a--><title>b</title x><meta name='c' content=\"d\" = e =f/><meta name=g content></head>".utf8)
        for end in 0...page.count {
            let title = PageHead(reading: Array(page[..<end]), contentType: "").title
            #expect(title == nil || title == "b")
        }
    }
}
