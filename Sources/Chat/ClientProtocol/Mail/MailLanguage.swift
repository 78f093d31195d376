/// A language that Roost writes mails in.
package enum MailLanguage: String, Sendable, Hashable, CaseIterable {
    case english = "en"
    case german = "de"
    case japanese = "ja"

    /// The first known language of a tag such as `de-AT`, or of an `Accept-Language` header.
    package init?(preferred tags: String) {
        let known = tags.utf8.prefix(256).split(separator: UInt8(ascii: ",")).compactMap { tag in
            let code = tag.drop { $0 == 0x20 }.prefix { (0x61...0x7A).contains($0 | 0x20) }.map { $0 | 0x20 }
            return MailLanguage(rawValue: String(decoding: code, as: UTF8.self))
        }
        guard let first = known.first else { return nil }
        self = first
    }
}
