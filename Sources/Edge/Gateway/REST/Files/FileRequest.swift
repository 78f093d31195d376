import ChatModel
import ClientProtocol
import ClusterModel

/// The body of `POST /v1/files`.
struct FileRequest: Sendable {
    enum Place: Sendable, Hashable {
        case channel(ChannelID)
        case avatar
        case emoji

        /// Pictures that everybody loads again and again are kept small.
        var sizeMax: UInt64? {
            switch self {
            case .channel: nil
            case .avatar: 10 << 20
            case .emoji: 512 << 10
            }
        }
    }

    let name: String
    let size: UInt64
    let contentType: String
    let sha256: Digest?
    let place: Place

    init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let name = fields.string("name").map(Self.plainName)
        if let complaint = name.flatMap(Self.complaint(about:)) { fields.refuse("name", complaint) }
        let size = fields.requiredInteger("size", in: 0...Int64.max)
        let type = fields.optionalString("content_type") ?? "application/octet-stream"
        if !(1...FileRecord.typeBytesMax).contains(type.utf8.count)
            || !type.utf8.allSatisfy({ (0x20...0x7E).contains($0) })
        {
            fields.refuse("content_type", "must be a media type of at most \(FileRecord.typeBytesMax) letters")
        }
        let hash = fields.optionalString("sha256")
        let sha256 = hash.flatMap(Digest.init(hexadecimal:))
        if hash != nil, sha256 == nil { fields.refuse("sha256", "must have 64 hexadecimal digits") }
        let place = Self.place(&fields)
        if let problem = fields.problem { throw problem }
        guard let name, let size, let place else { throw Problem(.invalid) }
        self.name = name
        self.size = UInt64(size)
        self.contentType = type
        self.sha256 = sha256
        self.place = place
    }

    private static func place(_ fields: inout FieldReader) -> Place? {
        switch fields.optionalString("purpose") {
        case "avatar": return .avatar
        case "emoji": return .emoji
        case nil: return fields.channelID("channel_id").map(Place.channel)
        default:
            fields.refuse("purpose", "must be 'avatar' or 'emoji'; a file of a channel has none")
            return nil
        }
    }

    /// A name without the folders that some clients put before it.
    private static func plainName(_ text: String) -> String {
        String(text.split(omittingEmptySubsequences: false) { $0 == "/" || $0 == "\\" }.last ?? "")
    }

    private static func complaint(about name: String) -> String? {
        guard (1...FileRecord.nameBytesMax).contains(name.utf8.count) else {
            return "must have 1 to \(FileRecord.nameBytesMax) bytes"
        }
        // Marks of direction make a program look like a picture.
        if let complaint = TextRule.topic.complaint(about: name) { return complaint }
        return name == "." || name == ".." ? "is the name of a folder" : nil
    }
}

extension Digest {
    /// - Returns: nil for anything but 64 hexadecimal digits.
    init?(hexadecimal text: String) {
        guard text.utf8.count == 64, text.utf8.allSatisfy({ Character(UnicodeScalar($0)).isHexDigit }) else {
            return nil
        }
        func word(_ place: Int) -> UInt64 { UInt64(text.dropFirst(place * 16).prefix(16), radix: 16) ?? 0 }
        self.init(words: (word(0), word(1), word(2), word(3)))
    }

    init(sha256 bytes: some Sequence<UInt8>) {
        let bytes = Array(bytes)
        func word(_ place: Int) -> UInt64 { bytes[place * 8..<place * 8 + 8].reduce(0) { $0 << 8 | UInt64($1) } }
        self.init(words: (word(0), word(1), word(2), word(3)))
    }
}
