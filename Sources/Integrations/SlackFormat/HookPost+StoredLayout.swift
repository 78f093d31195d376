import JSON
import Markdown

extension HookPost {
    /// Reads what `layoutAttachment` wrote. The layout is ignored if it was made for another text.
    package mutating func restoreLayout(from attachment: JSONValue) {
        guard let stored = attachment.asObject, let parts = stored["parts"]?.asArray else { return }
        let end = Int64(self.text.utf16.count)
        self.layout = parts.prefix(Self.layoutPartsMax).compactMap(\.asObject).compactMap { part in
            guard let kind = part["kind"]?.asString.flatMap(LayoutPart.Kind.init),
                let offset = part["offset"]?.asInteger, let length = part["length"]?.asInteger,
                (0...end).contains(offset), (0...(end - offset)).contains(length)
            else { return nil }
            let icon = part["icon"]?.asString.flatMap(MarkdownWriting.address)
            return LayoutPart(
                kind: kind, offset: Int(offset), length: Int(length),
                color: part["color"]?.asString.flatMap { Self.isColor($0) ? $0 : nil },
                icon: icon?.hasPrefix("http") == true ? icon : nil,
                time: part["time"]?.asString.flatMap(CalendarTime.init))
        }
        if self.layoutAttachment?.asObject?["checksum"] != stored["checksum"] { self.layout = [] }
    }

    /// A name such as `good`, or `#` and hexadecimal digits.
    private static func isColor(_ text: String) -> Bool {
        text.utf8.count <= 9 && text.trimmingPrefix("#").allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
    }
}
