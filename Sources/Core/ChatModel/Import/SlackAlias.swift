import ClusterModel

/// An id that Slack gave to something that an import has brought. Apps keep such ids in their settings and databases.
package struct SlackAlias: Hashable, Sendable {
    package enum Subject: Hashable, Sendable {
        case user(UserID)
        case bot(UserID)
        case app(UserID)
        case channel(ChannelID)
        /// Exports name no members of groups, so the group may be created later.
        case group(handle: String)
        case workspace
    }

    package enum Kind: Sendable {
        case user, bot, app, channel, group, workspace

        /// By the first letter. nil for a text that is no id of Slack.
        package init?(of text: String) {
            let isID = text.utf8.allSatisfy { (0x30...0x39).contains($0) || (0x41...0x5A).contains($0) }
            guard isID, SlackAlias.length.contains(text.utf8.count) else { return nil }
            switch text.first {
            case "U", "W": self = .user
            case "B": self = .bot
            case "A": self = .app
            case "C", "D", "G": self = .channel
            case "S": self = .group
            case "T": self = .workspace
            default: return nil
            }
        }
    }

    /// Shorter than Roost's own ids in Slack's form, so that no alias can hide one of them.
    package static let length = 2...24

    /// Between a chosen name and a real one in an imported person's display name, so that apps can get each.
    package static let nameSeparator = " · "

    package let text: String
    package let subject: Subject
    /// Apps that were created since then get this id, so no app sees an id change. nil if the subject has an earlier alias.
    package let shownSince: Timestamp?

    package init(_ text: String, for subject: Subject, shownSince: Timestamp?) {
        self.text = text
        self.subject = subject
        self.shownSince = shownSince
    }
}

/// An alias as an import asks for it.
package struct NewSlackAlias: Hashable, Sendable {
    package let text: String
    package let subject: SlackAlias.Subject
    /// The import has just created the subject, so no app knows it by another id.
    package var isSubjectNew = false
    /// Takes the id from whatever has it now.
    package var replaces = false

    package init(_ text: String, for subject: SlackAlias.Subject) {
        self.text = text
        self.subject = subject
    }

    package var isWellFormed: Bool {
        let kind = SlackAlias.Kind(of: self.text)
        return switch self.subject {
        case .user: kind == .user
        case .bot: kind == .bot
        case .app: kind == .app
        case .channel: kind == .channel
        case .group(let handle):
            kind == .group && handle.fits(1...FormLimits.tokenBytesMax) && handle.utf8.allSatisfy { $0 < 0x80 }
        case .workspace: kind == .workspace
        }
    }
}

extension SlackAlias.Subject: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .user(let user):
            writer.write(tag: 1)
            writer.write(user)
        case .bot(let bot):
            writer.write(tag: 2)
            writer.write(bot)
        case .app(let bot):
            writer.write(tag: 3)
            writer.write(bot)
        case .channel(let channel):
            writer.write(tag: 4)
            writer.write(channel)
        case .group(let handle):
            writer.write(tag: 5)
            writer.write(handle)
        case .workspace: writer.write(tag: 6)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .user(try reader.read())
        case 2: self = .bot(try reader.read())
        case 3: self = .app(try reader.read())
        case 4: self = .channel(try reader.read())
        case 5: self = .group(handle: try reader.read(String.self, max: WireLimits.name))
        case 6: self = .workspace
        case let raw: throw .unknownKind(UInt64(raw), of: "SlackAlias.Subject")
        }
    }
}

extension SlackAlias: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.text)
        writer.write(self.subject)
        writer.write(self.shownSince)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            try reader.read(String.self, max: WireLimits.name), for: try reader.read(),
            shownSince: try reader.readOptional())
    }
}

extension NewSlackAlias: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.text)
        writer.write(self.subject)
        writer.write(self.isSubjectNew)
        writer.write(self.replaces)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(String.self, max: WireLimits.name), for: try reader.read())
        self.isSubjectNew = try reader.read()
        self.replaces = try reader.read()
    }
}
