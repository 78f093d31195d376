import ChatService
import Testing

@testable import HookDelivery

struct PageHeadTests {
    private func preview(_ page: String, type: String = "text/html; charset=utf-8") -> LinkPreview? {
        PageHead(reading: Array(page.utf8), contentType: type).preview(site: "example.org")
    }

    @Test func `a page is shown as it describes itself`() throws {
        let page = """
            <!DOCTYPE html><!-- <title>not this</title> --><HTML><head><script>var a = "<title>nor this</title>"</script>
            <title>Kingfishers &amp; other birds</title>
            <meta property="og:title" content='The "kingfisher"'><meta name=description content=Blue>
            <meta content="It dives.&#10;&#x1F426;" property="og:description"/><meta property="og:site_name" content="Birds">
            </head><body><title>and not this</title>
            """
        #expect(
            self.preview(page) == LinkPreview(title: "The \"kingfisher\"", about: "It dives. 🐦", site: "Birds"))
    }

    @Test func `a title is enough, and without one there is no preview`() {
        #expect(
            self.preview("<title>\n  Two\n words </title>")
                == LinkPreview(title: "Two words", about: nil, site: "example.org"))
        #expect(self.preview("<html><body><title>late</title>") == nil)
        #expect(self.preview("<title> </title>") == nil)
        #expect(self.preview("") == nil)
    }

    @Test func `markup in a title stays text, and unknown references stay as written`() {
        #expect(
            self.preview("<title>&lt;b&gt; &unknown; & &#xD800; AT&T</title>")?.title == "<b> &unknown; & &#xD800; AT&T"
        )
    }

    @Test func `long texts are cut, and Latin 1 is read`() {
        #expect(
            self.preview("<title>\(String(repeating: "ä", count: 400))</title>")?.title.count == PageHead.titleLengthMax
        )
        let page = PageHead(
            reading: Array("<title>K".utf8) + [0xE4] + Array("se</title>".utf8),
            contentType: "text/html;charset=iso-8859-1")
        #expect(page.preview(site: "a")?.title == "Käse")
    }

    @Test func `every beginning of a page can be read`() {
        let page = Array(
            "<!--a--><title>b</title x><meta name='c' content=\"d\" = e =f/><meta name=g content></head>".utf8)
        for end in 0...page.count {
            let title = PageHead(reading: Array(page[..<end]), contentType: "").preview(site: "a")?.title
            #expect(title == nil || title == "b")
        }
    }
}
