import ChatModel
import ClusterModel
import JSON

// Files as routes give them. What messages tell of theirs: JSONWriter+Messages.swift.

extension JSONWriter {
    /// - Parameter received: bytes that an upload can go on behind.
    package mutating func file(_ file: FileRecord, received: UInt64) {
        self.beginObject()
        self.field("id", file.id)
        if case .channel(let channel) = file.home {
            self.field("channel_id", channel)
        } else {
            self.nullField("channel_id")
        }
        self.field("user_id", file.uploader)
        self.field("message_id", file.message?.description)
        self.field("name", file.name)
        self.field("size", file.size)
        self.field("content_type", file.contentType)
        self.field("sha256", file.sha256?.description)
        self.field("state", file.state.name)
        if file.isTooLargeToScan { self.field("too_large_to_scan", true) }
        self.size(of: file.picture)
        self.field("has_thumbnail", file.preview != nil)
        self.field("text_state", file.textState?.name)
        self.field("text_encoding", file.textEncoding)
        self.field("received", received)
        self.field("created_at", file.createdAt)
        self.endObject()
    }

    private mutating func size(of picture: PictureSize?) {
        guard let picture else {
            self.nullField("width")
            self.nullField("height")
            return
        }
        self.field("width", UInt64(picture.width))
        self.field("height", UInt64(picture.height))
    }
}
