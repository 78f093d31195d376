import JSON
import Markdown

/// A span of a message's text that a client can draw as a card, a field or a footer.
///
/// The text alone is complete, so search, notifications and simple clients need no layout, and nothing is stored twice.
package struct LayoutPart: Hashable, Sendable {
    package enum Kind: String, Sendable {
        case card
        case author
        case title
        /// Contains fields. The text between them only separates them.
        case fields
        /// Contains a label and a value. The text between them only separates them.
        case field
        case shortField = "short_field"
        case label
        case value
        /// Contains a link to the picture.
        case image
        /// A small picture beside the text of the card or section that contains it.
        case thumbnail
        /// A block's text with its thumbnail.
        case section
        /// Contains buttons. The text between them only separates them.
        case actions
        /// Contains a link. Without one it is a control that works only in Slack.
        case button
        case footer
        /// A time in UTC, which a client can show in the reader's time zone.
        case time
    }

    let kind: Kind
    /// In UTF-16 code units.
    var offset: Int
    var length: Int
    var color: String?
    /// The URL of a small picture before the text.
    var icon: String?
    /// Of a `time`.
    var time: CalendarTime?

    /// The same within `range`, counted from `origin`; nil if nothing of it is in the range.
    func clipped(to range: Range<Int>, origin: Int = 0) -> LayoutPart? {
        let kept = (self.offset..<(self.offset + self.length)).clamped(to: range)
        guard !kept.isEmpty else { return nil }
        var part = self
        part.offset = kept.lowerBound - range.lowerBound + origin
        part.length = kept.count
        return part
    }
}

/// Markdown and its layout, built from pieces.
package struct LaidOutText {
    private(set) var text: String
    /// Each part precedes those that it contains.
    private(set) var parts: [LayoutPart] = []
    private var length: Int

    package init(_ text: String?) {
        self.text = text ?? ""
        self.length = self.text.utf16.count
    }

    /// Empty pieces are skipped.
    package init(joining pieces: [LaidOutText], separator: String = "\n") {
        self.init("")
        for piece in pieces where !piece.isEmpty {
            if !self.isEmpty { self.append(separator) }
            self.parts += piece.parts.compactMap { $0.clipped(to: 0..<piece.length, origin: self.length) }
            self.append(piece.text)
        }
    }

    var isEmpty: Bool { self.text.isEmpty }

    mutating func append(_ text: String) {
        self.text += text
        self.length += text.utf16.count
    }

    package func marked(
        _ kind: LayoutPart.Kind, color: String? = nil, icon: JSONValue? = nil, time: CalendarTime? = nil
    )
        -> LaidOutText
    {
        guard !self.isEmpty else { return self }
        var marked = self
        let icon = icon?.words.flatMap(MarkdownWriting.address).flatMap { $0.hasPrefix("http") ? $0 : nil }
        marked.parts.insert(
            LayoutPart(kind: kind, offset: 0, length: self.length, color: color, icon: icon, time: time), at: 0)
        return marked
    }

    /// Without leading white space, which a message does not keep.
    var trimmingStart: LaidOutText {
        var trimmed = LaidOutText(String(self.text.drop(while: \.isWhitespace)))
        trimmed.parts = self.parts.compactMap { $0.clipped(to: (self.length - trimmed.length)..<self.length) }
        return trimmed
    }
}

extension HookPost {
    /// Of one message. With `iconBytesMax`, it keeps the attachment within `MessageContent.attachmentsBytesMax`.
    static let layoutPartsMax = 250
    /// Of all icons of a message. Further ones are left out: they are decoration.
    private static let iconBytesMax = 6_000

    /// `{"type": "layout", "checksum", "parts"}`; nil for a plain text.
    package var layoutAttachment: JSONValue? {
        let end = self.text.utf16.count
        let parts = self.layout.compactMap { $0.clipped(to: 0..<end) }.prefix(Self.layoutPartsMax)
        var iconBytes = 0
        guard !parts.isEmpty else { return nil }
        let values = parts.map { part in
            var members: [JSONObject.Member] = [
                .init(name: "kind", value: .string(part.kind.rawValue)),
                .init(name: "offset", value: .integer(Int64(part.offset))),
                .init(name: "length", value: .integer(Int64(part.length))),
            ]
            if let color = part.color { members.append(.init(name: "color", value: .string(color))) }
            if let time = part.time { members.append(.init(name: "time", value: .string(time.text))) }
            if let icon = part.icon, iconBytes + icon.utf8.count + 10 <= Self.iconBytesMax {
                iconBytes += icon.utf8.count + 10
                members.append(.init(name: "icon", value: .string(icon)))
            }
            return JSONValue.object(JSONObject(members))
        }
        // An edit keeps a message's attachments. This FNV-1a hash tells clients whether the layout still fits the text.
        let checksum = self.text.utf16.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
        return .object(
            JSONObject([
                .init(name: "type", value: .string("layout")),
                .init(name: "checksum", value: .integer(Int64(checksum))),
                .init(name: "parts", value: .array(values)),
            ]))
    }
}
