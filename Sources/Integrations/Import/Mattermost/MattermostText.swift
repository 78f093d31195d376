import ChatModel
import JSON
import Markdown
import SlackFormat

/// Translates a Mattermost post. It is Markdown already, and only these differ from Roost's: names of people that the
/// import has changed, `~channel`, a single `~` (which strikes nothing out), images, and emoji with skin tones.
struct MattermostText {
    private let units: [UInt16]
    private let names: any ImportNames
    private let teams: [String]
    private var written: [UInt16] = []
    private var people: [String] = []
    private var call: HookPost.Call?

    static func body(
        _ text: String, teams: [String], attachments: [JSONValue] = [], sender: String? = nil, icon: String? = nil
    ) -> ExportBody {
        ExportBody(
            text: text,
            details: ExportJSON.encoded([
                "teams": .array(text.utf8.contains(UInt8(ascii: "~")) ? teams.map(JSONValue.string) : []),
                "attachments": .array(attachments),
                "username": sender.map(JSONValue.string) ?? .null,
                "icon": icon.map(JSONValue.string) ?? .null,
            ]))
    }

    static func content(of body: ExportBody, names: any ImportNames) -> ExportContent {
        let details = ExportJSON(details: body.details)
        var post = HookPost(body.text)
        var people: [String] = []
        if body.text.utf8.contains(where: { $0 == 0x40 || $0 == 0x7E || $0 == 0x5B || $0 == 0x3A }) {
            var translation = MattermostText(
                units: Array(body.text.utf16), names: names, teams: details["teams"].items.compactMap(\.text))
            post.text = translation.translate(MessageParser.parse(body.text, mentions: [], broadcast: nil).entities)
            post.call = translation.call
            people = translation.people
        }
        if !details["attachments"].items.isEmpty {
            let message = ExportJSON.object(["text": .string(post.text), "attachments": details["attachments"].value])
            let call = post.call
            post = HookPost(
                imported: message, names: MrkdwnNames(user: { name, _ in names.username(of: name.lowercased()) }),
                dialect: .markdown)
            post.call = call ?? post.call
        }
        post.senderName = details["username"].text
        post.senderIcon = details["icon"].text
        return ExportContent(post, people: people)
    }

    private init(units: [UInt16], names: any ImportNames, teams: [String]) {
        self.units = units
        self.names = names
        self.teams = teams
    }

    private mutating func translate(_ entities: [TextEntity]) -> String {
        // Code, addresses and escapes are copied: the end of each by its start.
        var copied: [Int: Int] = [:]
        var emoji: [Int: (text: String, end: Int)] = [:]
        var singleTildes: Set<Int> = []
        var imageMarks: Set<Int> = []
        for entity in entities {
            switch entity.kind {
            case .code, .pre, .escape: copied[entity.offset] = entity.end
            case .link:
                let hasText = self.ascii(entity.offset) == "["
                copied[hasText ? entity.end - entity.closing : entity.offset] = entity.end
                if hasText, self.ascii(entity.offset - 1) == "!" { imageMarks.insert(entity.offset - 1) }
            case .strike where entity.opening == 1: singleTildes.formUnion([entity.offset, entity.end - 1])
            case .emoji(let name) where EmojiTable.find(name) == nil:
                emoji[entity.offset] = SlackEmoji.emoji(named: name).map { ($0, entity.end) }
            default: break
            }
        }
        var place = 0
        while place < self.units.count {
            if let end = copied[place], end > place {
                self.written += self.units[place..<end]
                place = end
            } else if let (text, end) = emoji[place] {
                self.written += text.utf16
                place = end
            } else if let end = self.mention(at: place) ?? self.channel(at: place) {
                place = end
            } else {
                if singleTildes.contains(place) { self.written += "\\".utf16 }
                if !imageMarks.contains(place) { self.written.append(self.units[place]) }
                place += 1
            }
        }
        return String(decoding: self.written, as: UTF16.self)
    }

    /// Writes a mention that starts here, and returns its end.
    private mutating func mention(at place: Int) -> Int? {
        guard self.ascii(place) == "@" else { return nil }
        for name in self.candidates(after: place) {
            if ["all", "channel", "here"].contains(name) {
                if self.call != .channel { self.call = name == "here" ? .here : .channel }
                return nil
            }
            guard let username = self.names.username(of: name) else { continue }
            let end = place + 1 + name.utf16.count
            // An unchanged name keeps its case.
            self.written += username == name ? Array(self.units[place..<end]) : Array("@\(username)".utf16)
            self.people.append(name)
            return end
        }
        return nil
    }

    /// Writes a reference to a channel that starts here, and returns its end.
    private mutating func channel(at place: Int) -> Int? {
        guard self.ascii(place) == "~", self.ascii(place - 1) != "~" else { return nil }
        for name in self.candidates(after: place) {
            let ids = self.teams.lazy.compactMap { [names] in names.channelID(of: "\($0)/\(name)") }
            guard let id = ids.first else { continue }
            self.written += "<#\(id)>".utf16
            return place + 1 + name.utf16.count
        }
        return nil
    }

    /// The name after a sign in lower case, then the same without each mark at its end, which may be the sentence's.
    private func candidates(after sign: Int) -> [String] {
        guard self.ascii(sign - 1).map({ $0.isLetter || $0.isNumber }) != true else { return [] }
        var name = ""
        while name.utf8.count < 80, let next = self.ascii(sign + 1 + name.utf8.count),
            next.isLetter || next.isNumber || "._-".contains(next)
        {
            name += next.lowercased()
        }
        var names: [String] = []
        while let last = name.last {
            names.append(name)
            guard "._-".contains(last) else { break }
            name.removeLast()
        }
        return names
    }

    private func ascii(_ place: Int) -> Character? {
        guard self.units.indices.contains(place), self.units[place] < 0x80 else { return nil }
        return Character(Unicode.Scalar(UInt8(self.units[place])))
    }
}
