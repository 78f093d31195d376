import ChatService

/// What the head of an HTML page says of the page: its title and its `meta` elements.
///
/// Reads the bytes once and stops where the head ends. Nothing of what it finds is markup afterwards.
struct PageHead {
    private var title = ""
    /// By the lower-case `property` or `name`; the first of each counts.
    private var meta: [String: String] = [:]
    private let isLatin: Bool

    static let titleLengthMax = 300
    static let aboutLengthMax = 500

    init(reading page: [UInt8], contentType: String) {
        self.isLatin = ["iso-8859-1", "latin1", "windows-1252"].contains { contentType.contains($0) }
        var reader = TagReader(page)
        while let tag = reader.next() {
            switch tag.name {
            case "title" where self.title.isEmpty: self.title = self.text(reader.text(until: "title"))
            case "meta": self.note(tag)
            // Their content is no markup.
            case "script", "style", "noscript", "template": _ = reader.text(until: tag.name)
            case "body", "/head": return
            default: break
            }
        }
    }

    private mutating func note(_ tag: TagReader.Tag) {
        guard let name = tag.attributes["property"] ?? tag.attributes["name"], let content = tag.attributes["content"]
        else { return }
        let key = String(decoding: name, as: UTF8.self).lowercased()
        if Self.wanted.contains(key), self.meta[key] == nil { self.meta[key] = self.text(content) }
    }

    private static let wanted: Set<String> = [
        "og:title", "og:description", "og:site_name", "twitter:title", "twitter:description", "description",
    ]

    private func text(_ bytes: ArraySlice<UInt8>) -> String {
        let text =
            self.isLatin
            ? String(String.UnicodeScalarView(bytes.map { Unicode.Scalar($0) }))
            : String(decoding: bytes, as: UTF8.self)
        return HTMLText.plain(text)
    }

    /// - Returns: nil for a page without a title.
    func preview(site host: String) -> LinkPreview? {
        let title = self.first(of: "og:title", "twitter:title") ?? self.title
        guard !title.isEmpty else { return nil }
        let about = self.first(of: "og:description", "twitter:description", "description")
        return LinkPreview(
            title: title.shortened(to: Self.titleLengthMax), about: about?.shortened(to: Self.aboutLengthMax),
            site: (self.first(of: "og:site_name") ?? host).shortened(to: Self.titleLengthMax))
    }

    private func first(of names: String...) -> String? {
        names.lazy.compactMap { self.meta[$0] }.first { !$0.isEmpty }
    }
}

extension String {
    fileprivate func shortened(to length: Int) -> String {
        self.count <= length ? self : self.prefix(length - 1) + "…"
    }
}
