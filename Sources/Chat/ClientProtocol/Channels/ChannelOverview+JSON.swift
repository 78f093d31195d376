import ChatModel
import ClusterModel
import JSON

extension JSONWriter {
    package mutating func bookmark(_ bookmark: Bookmark) {
        self.beginObject()
        self.field("id", bookmark.id)
        self.field("title", bookmark.title)
        self.field("url", bookmark.url)
        self.endObject()
    }

    package mutating func channelChanges(_ changes: [ChannelChange], hasMore: Bool) {
        self.beginObject()
        self.key("items")
        self.beginArray()
        for change in changes {
            self.beginObject()
            self.field("type", change.kind.name)
            self.field("seq", change.seq)
            self.field("at", change.at)
            self.field("actor_id", change.actor)
            self.field("user_id", change.user?.description)
            self.field("text", change.text)
            self.field("previous", change.previous)
            self.endObject()
        }
        self.endArray()
        self.field("has_more", hasMore)
        self.endObject()
    }
}

extension Bookmark {
    package static func isID(_ text: String) -> Bool {
        (1...Self.idBytesMax).contains(text.utf8.count)
            && text.utf8.allSatisfy { (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D }
    }

    /// `{title, url}`.
    package init(id: String, _ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        if !Self.isID(id) {
            fields.refuse("bookmark_id", .invalidFormat("must be 1 to \(Self.idBytesMax) of a-z, 0-9 and '-'"))
        }
        let title = fields.string("title", .displayName)
        let url = fields.string("url")
        if let violation = url.flatMap(Self.violation) { fields.refuse("url", violation) }
        if let problem = fields.problem { throw problem }
        guard let title, let url else { throw Problem(.invalid) }
        self.init(id: id, title: title, url: url)
    }

    /// Clients make it a link, so no other scheme may get in.
    private static func violation(ofURL url: String) -> Violation? {
        guard url.utf8.count <= FormLimits.urlBytesMax else { return .invalidURL(bytesMax: FormLimits.urlBytesMax) }
        guard let parts = URLParts(url), parts.isHTTP else { return .invalidURLScheme }
        return Self.isServer(parts.authority) && url.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F } ? nil : .invalidURL
    }

    /// A host name or an IP address, with or without a port. A user name before it would disguise where the link leads.
    private static func isServer(_ authority: URLAuthority) -> Bool {
        guard authority.user == nil, UInt16(authority.port ?? "0") != nil else { return false }
        if authority.hasIPv6Host { return true }
        var host = Array(authority.host.utf8)
        if host.last == UInt8(ascii: ".") { host.removeLast() }
        return host.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false).allSatisfy { label in
            !label.isEmpty && label.allSatisfy(Self.isInHostName)
        }
    }

    private static func isInHostName(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", "_": true
        default: byte >= 0x80
        }
    }
}
