import ChatModel
import ClientProtocol
import Markdown

/// A channel's topic in Roost: one line of plain text.
struct TopicText {
    let text: String
    let isShortened: Bool

    /// - Parameter parts: the topic and the purpose, in Markdown.
    init(_ parts: [String], channelName: (ChannelID) -> String?) {
        var lines: [String] = []
        for part in parts {
            let line = RepairedName.line(Self.plain(part.prefix(bytes: MessageContent.textBytesMax), channelName))
            if !line.isEmpty, !lines.contains(line) { lines.append(line) }
        }
        let whole = lines.joined(separator: " · ")
        let bytesMax = TextRule.topic.length.upperBound
        self.isShortened = whole.utf8.count > bytesMax
        self.text = self.isShortened ? whole.prefix(bytes: bytesMax - "…".utf8.count) + "…" : whole
    }

    /// Without marks. A link keeps its URL after its label.
    private static func plain(_ markdown: String, _ channelName: (ChannelID) -> String?) -> String {
        let units = Array(markdown.utf16)
        var isHidden = [Bool](repeating: false, count: units.count + 1)
        var insertions: [Int: String] = [:]
        func hide(_ range: Range<Int>, showing text: String = "") {
            for index in range { isHidden[index] = true }
            insertions[range.lowerBound, default: ""] += text
        }
        for entity in MessageParser.parse(markdown, mentions: [], broadcast: nil).entities {
            let opening = entity.offset..<entity.offset + entity.opening
            let closing = entity.end - entity.closing..<entity.end
            switch entity.kind {
            case .bold, .italic, .strike, .code, .pre, .escape:
                hide(opening)
                hide(closing)
            case .link(let url):
                let label = String(decoding: units[opening.upperBound..<closing.lowerBound], as: UTF16.self)
                hide(opening)
                hide(closing, showing: closing.isEmpty || url.hasSuffix(label) ? "" : " (\(url))")
            case .channel(let id):
                hide(entity.offset..<entity.end, showing: "#" + (channelName(id) ?? "private-channel"))
            case .emoji(let name):
                if let emoji = EmojiTable.find(name)?.emoji { hide(entity.offset..<entity.end, showing: emoji) }
            default: continue
            }
        }
        var shown: [UInt16] = []
        for index in 0...units.count {
            if let text = insertions[index] { shown += text.utf16 }
            if index < units.count, !isHidden[index] { shown.append(units[index]) }
        }
        return String(decoding: shown, as: UTF16.self)
    }
}
