import ChatModel
import Markdown

/// A message as text for places that do not render Markdown.
package enum PlainText {
    /// The text without its formatting marks and with emoji for their names. A message without text shows its files.
    package static func of(_ content: MessageContent) -> String {
        guard !content.text.isEmpty else {
            return content.files.filter { !$0.isDeleted }.map(\.name).joined(separator: ", ")
        }
        let entities = MessageParser.parse(content).entities
        guard !entities.isEmpty else { return content.text }
        let units = Array(content.text.utf16)
        var isHidden = [Bool](repeating: false, count: units.count)
        var emoji: [Int: String] = [:]
        func hide(_ range: Range<Int>) {
            for place in range.clamped(to: units.indices) { isHidden[place] = true }
        }
        for entity in entities {
            switch entity.kind {
            case .emoji(let name):
                guard let found = EmojiTable.find(name) else { continue }
                emoji[entity.offset] = found.emoji
                hide(entity.offset..<entity.end)
            case .listItem, .quote:
                // Their marks are how plain text shows them, too.
                continue
            default:
                hide(entity.offset..<entity.offset + entity.opening)
                hide(entity.end - entity.closing..<entity.end)
            }
        }
        var shown: [UInt16] = []
        for place in units.indices {
            if let text = emoji[place] { shown += text.utf16 }
            if !isHidden[place] { shown.append(units[place]) }
        }
        return String(decoding: shown, as: UTF16.self)
    }
}
