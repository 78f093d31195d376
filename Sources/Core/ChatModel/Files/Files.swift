import ClusterModel

// Files: what a shard's log knows of them. Their bytes never go through a log: the replicas of the shard keep them.

extension FileID {
    /// A new id that names its shard in its last 16 bits, so that any node can route it without a lookup.
    package init(now: Timestamp, in shard: ShardID, using generator: inout some RandomNumberGenerator) {
        let file = FileID(now: now, using: &generator)
        self.init(high: file.high, low: file.low & ~0xFFFF | UInt64(shard.rawValue))
    }

    /// Where the file's record and its bytes are. An id that somebody made up may name a shard that does not exist.
    package var shard: ShardID { ShardID(UInt16(truncatingIfNeeded: self.low)) }
}

/// What a file belongs to, which says who may see it.
package enum FileHome: Hashable, Sendable {
    /// Whoever may read the channel.
    case channel(ChannelID)
    /// A person's picture: everybody.
    case person(UserID)
    /// A custom emoji, in the directory's shard: everybody.
    case workspace
}

package enum FileState: UInt16, Sendable, Hashable, CaseIterable, ByteCoded, NamedCase {
    /// Some of its bytes are missing.
    case pending = 1
    /// All bytes are here; nobody has looked through them yet.
    case scanning = 2
    case clean = 3
    case infected = 4
    /// The virus scanner has refused it again and again. Nobody gets it.
    case unscanned = 5
    package static var wireName: StaticStringName { "FileState" }

    package var name: String {
        switch self {
        case .pending: "pending"
        case .scanning: "scanning"
        case .clean: "clean"
        case .infected: "infected"
        case .unscanned: "unscanned"
        }
    }
}

/// One chunk of a file's bytes, named by its hash.
package struct FileChunk: Hashable, Sendable {
    package let digest: Digest
    package let size: UInt32

    package init(digest: Digest, size: UInt32) {
        self.digest = digest
        self.size = size
    }

    /// All chunks of a piece have this size but the last. One fits into a message between nodes.
    package static let bytesMax = 1 << 19
}

/// A part of a file that arrived as a whole: what a client can rely on after its connection broke.
///
/// Pieces are joined in the order of their numbers. A plain upload makes pieces of `bytesUsual`; a multipart upload of S3
/// makes one of each part.
package struct FilePiece: Hashable, Sendable {
    /// 1 to 10,000, as S3 counts parts.
    package let number: UInt16
    /// MD5 of its bytes where S3's clients compare it, elsewhere of its chunks' names.
    package let tag: [UInt8]
    package let chunks: [FileChunk]

    package init(number: UInt16, tag: [UInt8], chunks: [FileChunk]) {
        self.number = number
        self.tag = tag
        self.chunks = chunks
    }

    package var size: UInt64 { self.chunks.reduce(0) { $0 + UInt64($1.size) } }

    package static let bytesUsual = 8 << 20
    package static let numberMax: UInt16 = 10_000
    package static let tagBytes = 16
    /// Of one piece, which is 1 GiB.
    package static let chunksMax = 2048
}

/// Width and height as people see it, after the camera's rotation.
package struct PictureSize: Hashable, Sendable {
    package let width: UInt32
    package let height: UInt32

    package init(width: UInt32, height: UInt32) {
        self.width = width
        self.height = height
    }
}

/// A small picture of a file.
package struct FilePreview: Hashable, Sendable {
    package let contentType: String
    package let picture: PictureSize
    package let chunks: [FileChunk]

    package init(contentType: String, picture: PictureSize, chunks: [FileChunk]) {
        self.contentType = contentType
        self.picture = picture
        self.chunks = chunks
    }

    package static let chunksMax = 8
}

/// What a message tells of a file that it carries. It stands in the message, and changes only by deletion.
package struct AttachedFile: Hashable, Sendable {
    package let id: FileID
    package let name: String
    package let contentType: String
    package let size: UInt64
    package let picture: PictureSize?

    package init(id: FileID, name: String, contentType: String, size: UInt64, picture: PictureSize? = nil) {
        self.id = id
        self.name = name
        self.contentType = contentType
        self.size = size
        self.picture = picture
    }

    /// As a draft names it, and as a message keeps it after its deletion.
    package init(_ id: FileID) { self.init(id: id, name: "", contentType: "", size: 0) }

    /// In a posted message.
    package var isDeleted: Bool { self.name.isEmpty }
}

/// All that a shard knows of a file but its chunks.
package struct FileRecord: Hashable, Sendable, Extensible {
    package let id: FileID
    package let home: FileHome
    package var uploader: UserID
    package var createdAt: Timestamp
    package var name: String
    /// By its content, once that is here; until then what the client said.
    package var contentType: String
    package var size: UInt64
    /// Of all bytes, as the client announced it; nil where it did not.
    package var sha256: Digest?
    package var state: FileState
    package var picture: PictureSize?
    package var preview: FilePreview?
    /// The message that carries it.
    package var message: MessageID?
    /// nil until it was extracted. Only of a file that a message carries.
    package var text: FileText?
    /// nil also for a text from before data version 6, which is extracted again.
    package var textExtent: TextExtent?
    /// Of a text file, as browsers name it.
    package var textEncoding: String?
    /// The file counts as clean only because it exceeds a limit of the virus scanner.
    package var isTooLargeToScan: Bool = false

    package static let taggedFields: [TaggedField<Self>] = [
        TaggedField(1, \.textExtent, since: .sixth),
        TaggedField(2, \.textEncoding, since: .sixth),
        TaggedField(3, \.isTooLargeToScan, since: .seventh),
    ]

    package init(
        id: FileID, home: FileHome, uploader: UserID, createdAt: Timestamp, name: String, contentType: String,
        size: UInt64, sha256: Digest? = nil, state: FileState = .pending, picture: PictureSize? = nil,
        preview: FilePreview? = nil, message: MessageID? = nil
    ) {
        self.id = id
        self.home = home
        self.uploader = uploader
        self.createdAt = createdAt
        self.name = name
        self.contentType = contentType
        self.size = size
        self.sha256 = sha256
        self.state = state
        self.picture = picture
        self.preview = preview
        self.message = message
    }

    package var attached: AttachedFile {
        AttachedFile(
            id: self.id, name: self.name, contentType: self.contentType, size: self.size, picture: self.picture)
    }

    package static let nameBytesMax = 255
    package static let typeBytesMax = 127
    /// Of all pieces together, so that they fit into one message between nodes.
    package static let chunksMax = 16_384
    /// No setting allows more.
    package static let sizeMax = UInt64(Self.chunksMax) * UInt64(FileChunk.bytesMax)
}

/// All chunks that a file needs, its preview's too.
package struct KeptFile: Hashable, Sendable {
    package let id: FileID
    package let chunks: [FileChunk]

    package init(id: FileID, chunks: [FileChunk]) {
        self.id = id
        self.chunks = chunks
    }
}
