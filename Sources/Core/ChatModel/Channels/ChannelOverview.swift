import ClusterModel

/// A link in a channel's header. Since data version 5.
package struct Bookmark: Hashable, Sendable {
    package static let countMax = 20
    package static let idBytesMax = 32

    /// Chosen by the client, so that a repeated request adds nothing.
    package let id: String
    package let title: String
    package let url: String

    package init(id: String, title: String, url: String) {
        self.id = id
        self.title = title
        self.url = url
    }

    package var isWellFormed: Bool {
        self.id.fits(1...Self.idBytesMax) && self.title.fits(1...FormLimits.displayNameBytesMax)
            && self.url.fits(1...FormLimits.urlBytesMax)
    }
}

/// What a channel's shard has in memory for the channel's header.
package struct ChannelLinks: Hashable, Sendable {
    /// The last pinned first.
    package let pins: [UInt64]
    /// Oldest first.
    package let bookmarks: [Bookmark]

    package init(pins: [UInt64], bookmarks: [Bookmark]) {
        self.pins = pins
        self.bookmarks = bookmarks
    }
}

/// A change that a channel's history shows. Its event has only the state afterwards. Since data version 5.
package struct ChannelChange: Hashable, Sendable {
    package enum Kind: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
        case renamed = 1
        case topicChanged = 2
        case madePublic = 3
        case madePrivate = 4
        case archived = 5
        case unarchived = 6
        case memberAdded = 7
        case memberRemoved = 8
        case bookmarkAdded = 9
        case bookmarkRemoved = 10
        case bookmarkChanged = 11

        package static var wireName: StaticStringName { "ChannelChange" }

        package var name: String {
            switch self {
            case .renamed: "renamed"
            case .topicChanged: "topic_changed"
            case .madePublic: "made_public"
            case .madePrivate: "made_private"
            case .archived: "archived"
            case .unarchived: "unarchived"
            case .memberAdded: "member_added"
            case .memberRemoved: "member_removed"
            case .bookmarkAdded: "bookmark_added"
            case .bookmarkRemoved: "bookmark_removed"
            case .bookmarkChanged: "bookmark_changed"
            }
        }
    }

    package let kind: Kind
    /// Of its event, which may have changed both the topic and the type.
    package let seq: UInt64
    package let at: Timestamp
    package let actor: UserID
    /// The member who was added or removed.
    package let user: UserID?
    /// The new name or topic, or the bookmark's title.
    package let text: String
    /// The name or the bookmark's title before it was changed.
    package let previous: String

    package init(
        _ kind: Kind, seq: UInt64, at: Timestamp, actor: UserID, user: UserID? = nil, text: String = "",
        previous: String = ""
    ) {
        self.kind = kind
        self.seq = seq
        self.at = at
        self.actor = actor
        self.user = user
        self.text = text
        self.previous = previous
    }
}

extension Bookmark: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.title)
        writer.write(self.url)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.id = try reader.read(String.self, max: WireLimits.name)
        self.title = try reader.read(String.self, max: WireLimits.name)
        self.url = try reader.read(String.self, max: FormLimits.urlBytesMax)
    }
}

extension ChannelLinks: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(numbers: self.pins)
        writer.write(self.bookmarks)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.pins = try reader.readNumbers()
        self.bookmarks = try reader.readArray(bytesEach: 3)
    }
}

extension ChannelChange: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.kind)
        writer.writeVariable(self.seq)
        writer.write(self.at)
        writer.write(self.actor)
        writer.write(self.user)
        writer.write(self.text)
        writer.write(self.previous)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.kind = try reader.read()
        self.seq = try reader.readVariable()
        self.at = try reader.read()
        self.actor = try reader.read()
        self.user = try reader.readOptional()
        self.text = try reader.read(String.self, max: WireLimits.text)
        self.previous = try reader.read(String.self, max: WireLimits.name)
    }
}
