import ChatModel
import ChatService
import UseCases

/// Slack has a topic and a purpose, and Roost has only a topic. Apps set both, so the topic holds both, with a sign
/// before the purpose.
struct SlackTopic: Hashable {
    /// Of an argument, which may have long references.
    static let sourceBytesMax = 8_192
    private static let sign: Character = "ⓘ"

    var topic: String
    var purpose: String

    init(_ text: String) {
        let parts = text.split(separator: Self.sign, maxSplits: 1, omittingEmptySubsequences: false)
        self.topic = parts.count > 1 && parts[0].last == " " ? String(parts[0].dropLast()) : String(parts[0])
        self.purpose = parts.count > 1 ? String(parts[1].trimmingPrefix(" ")) : ""
    }

    var text: String {
        self.purpose.isEmpty ? self.topic : "\(self.topic)\(self.topic.isEmpty ? "" : " ")\(Self.sign) \(self.purpose)"
    }
}

extension SlackActions {
    /// One line without Slack's references and entities, for a topic.
    func plainText(_ text: String) async throws -> String {
        var (plain, rest) = ("", text[...])
        while let start = rest.firstIndex(of: "<"), let end = rest[start...].firstIndex(of: ">") {
            plain += rest[..<start] + (try await self.words(for: rest[start..<end].dropFirst()))
            rest = rest[end...].dropFirst()
        }
        return (plain + rest).split(whereSeparator: \.isWhitespace).joined(separator: " ")
            .replacing("&lt;", with: "<").replacing("&gt;", with: ">").replacing("&amp;", with: "&")
    }

    private func words(for reference: Substring) async throws -> String {
        let target = reference.prefix { $0 != "|" }
        let (label, id) = (reference.dropFirst(target.count + 1), String(target.dropFirst()))
        if target.first == "@", self.actor.role > .guest,
            let account = self.encoder.ids.userID(id).flatMap({ self.encoder.directory.accounts[$0] })
        {
            return "@" + account.username
        }
        if target.first == "#", let id = self.encoder.ids.channelID(id),
            let view = try await self.actions.channels([id], viewer: self.actor.browsing, .linearizable).first,
            view.channel.type == .public
        {
            return "#" + view.channel.name
        }
        if target.contains(":"), target.first?.isLetter == true, !target.contains(" ") {
            return label.isEmpty ? String(target) : "\(label) (\(target))"
        }
        return label.isEmpty ? "<\(reference)>" : String(label)
    }
}
