import Testing

@testable import LinkPreviews

struct BrowserURLTests {
    @Test(
        arguments: [
            ("index.html", "https://a.example/b/index.html"), ("../../../x/./y/..", "https://a.example/x/"),
            ("?page=2", "https://a.example/b/c?page=2"), ("#top", "https://a.example/b/c?q"),
            ("//cdn.example/i.png", "https://cdn.example/i.png"), (" /a b\n", "https://a.example/a%20b"),
            ("HTTP://B.example", "http://b.example/"), ("/Köln%21?q=ö", "https://a.example/K%C3%B6ln%21?q=%C3%B6"),
            ("https://Bücher.example:8443/", "https://xn--bcher-kva.example:8443/"),
            ("http://日本語。example", "http://xn--wgv71a119e.example/"), ("data:image/png;base64,AA", nil),
            ("file:///a", nil), ("http://", nil),
        ] as [(String, String?)])
    func `references are resolved as browsers do`(reference: String, url: String?) {
        #expect(BrowserURL(reference, relativeTo: BrowserURL("https://a.example/b/c?q"))?.description == url)
    }
}
