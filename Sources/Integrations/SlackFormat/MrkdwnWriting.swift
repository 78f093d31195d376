import ChatModel
import ClusterModel
import Markdown

/// Translates a message's Markdown into Slack's `mrkdwn`.
///
/// `mrkdwn` has no headings, lists, tables or escapes. A heading becomes bold, a list gets bullets, a table keeps its
/// pipes, and an escaped mark is written bare.
package struct MrkdwnWriting {
    /// - Parameters:
    ///   - namesEmoji: whether emoji outside code and links become `:wave:`.
    ///   - id: the id to write for a user, group or channel.
    ///   - permalink: the URL of a message. Without it a reference to a message stays as it was typed.
    package static func text(
        of content: MessageContent, namesEmoji: Bool = false,
        id: @escaping (any PrefixedID) -> String = { $0.description }, permalink: ((MessageID) -> String)? = nil
    ) -> String {
        let units = Array(content.text.utf16)
        var writer = MrkdwnWriting(units: units, entities: MessageParser.parse(content).entities[...], id: id)
        writer.namesEmoji = namesEmoji
        writer.permalink = permalink
        return writer.text(in: units.indices, marks: [])
    }

    /// For text without marks, such as a topic.
    package static func escaped(_ text: String) -> String {
        var bytes: [UInt8] = []
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "&"): bytes += "&amp;".utf8
            case UInt8(ascii: "<"): bytes += "&lt;".utf8
            case UInt8(ascii: ">"): bytes += "&gt;".utf8
            default: bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private let units: [UInt16]
    /// Those not yet written. Each precedes the ones that it contains.
    private var entities: ArraySlice<TextEntity>
    private let id: (any PrefixedID) -> String
    private var permalink: ((MessageID) -> String)?
    /// Slack shows a link's label as it is, so it can have no marks.
    private var isInLabel = false
    private var namesEmoji = false

    private init(units: [UInt16], entities: ArraySlice<TextEntity>, id: @escaping (any PrefixedID) -> String) {
        self.units = units
        self.entities = entities
        self.id = id
    }

    private func source(_ range: Range<Int>) -> String {
        Self.escaped(String(decoding: self.units[range], as: UTF16.self))
    }

    private func prose(_ range: Range<Int>) -> String {
        self.namesEmoji && !self.isInLabel ? SlackEmoji.named(in: self.source(range)) : self.source(range)
    }

    /// - Parameter marks: the emphasis that is open. Opening it again would close it.
    private mutating func text(in range: Range<Int>, marks: Set<String>) -> String {
        var (written, place) = ("", range.lowerBound)
        while let entity = self.entities.first, entity.offset < range.upperBound {
            self.entities.removeFirst()
            guard entity.offset >= place, entity.end <= range.upperBound else { continue }
            written += self.prose(place..<entity.offset)
            written += self.text(of: entity, marks: marks)
            place = entity.end
        }
        return written + self.prose(place..<range.upperBound)
    }

    private mutating func text(of entity: TextEntity, marks: Set<String>) -> String {
        let whole = entity.offset..<entity.end
        let inner = (entity.offset + entity.opening)..<max(entity.offset + entity.opening, entity.end - entity.closing)
        switch entity.kind {
        case .bold, .heading: return self.emphasis("*", inner, marks: marks)
        case .italic: return self.emphasis("_", inner, marks: marks)
        case .strike: return self.emphasis("~", inner, marks: marks)
        case .code:
            let code = self.source(inner)
            if self.isInLabel { return code }
            return code.utf8.contains(UInt8(ascii: "`")) ? "``` \(code) ```" : "`\(code)`"
        case .pre: return "```\n\(self.source(inner))\n```"
        case .quote:
            // Slack has one level of quotes.
            return (marks.contains(">") ? "" : "&gt; ") + self.text(in: inner, marks: marks.union([">"]))
        case .listItem(let number, let depth):
            let bullet = number.map { "\($0). " } ?? "• "
            return String(repeating: "    ", count: depth) + bullet + self.text(in: inner, marks: marks)
        case .task(let isChecked): return isChecked ? "☑ " : "☐ "
        case .rule: return "———"
        case .tableRow: return self.text(in: whole, marks: marks)
        case .escape: return self.source(inner)
        case .tableDelimiter, .emoji: return self.source(whole)
        case .messageLink(let message):
            guard let permalink = self.permalink, !self.isInLabel else { return self.source(whole) }
            return "<\(Self.escaped(permalink(message)))>"
        case .link(let url):
            self.isInLabel = true
            let label = self.text(in: inner, marks: marks)
            self.isInLabel = false
            let address = Self.escaped(url).replacing("|", with: "%7C")
            return label == address || label.isEmpty ? "<\(address)>" : "<\(address)|\(label)>"
        case .mention, .group, .broadcast, .channel:
            return self.isInLabel ? self.source(whole) : self.reference(entity.kind, written: self.source(whole))
        }
    }

    private func reference(_ kind: TextEntity.Kind, written: String) -> String {
        switch kind {
        case .mention(let user): "<@\(self.id(user))>"
        case .group(let group): "<!subteam^\(self.id(group))|\(written)>"
        case .broadcast(let name): name == "here" ? "<!here>" : "<!channel>"
        case .channel(let channel) where written.utf8.first == UInt8(ascii: "#"):
            "<#\(self.id(channel))|\(String(written.unicodeScalars.dropFirst()))>"
        case .channel(let channel): "<#\(self.id(channel))>"
        default: written
        }
    }

    /// Slack's emphasis ends with the line.
    private mutating func emphasis(_ mark: String, _ range: Range<Int>, marks: Set<String>) -> String {
        let text = self.text(in: range, marks: marks.union([mark]))
        guard !self.isInLabel, !marks.contains(mark) else { return text }
        let lines = text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
        return lines.map { $0.isEmpty ? "" : mark + String($0) + mark }.joined(separator: "\n")
    }
}

extension PrefixedID {
    /// The id in the shape that readers of Slack's exports expect: `usr_01ab…` becomes `U01AB…`.
    package var slackForm: String { SlackID.form(of: self.description) }
}

package enum SlackID {
    package static func form(of id: String) -> String {
        let letter = id.hasPrefix(UserGroupID.prefix) ? "S" : id.prefix(1)
        return (letter + id.drop { $0 != "_" }.dropFirst()).uppercased()
    }
}
