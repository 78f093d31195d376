import ChatModel
import ClusterModel

/// Adds, replaces or removes a bookmark. Whoever may set the topic may do so. A repeat changes nothing.
package struct SetBookmark: ChannelCommand {
    package static let kind = CommandKind.setBookmark
    package static var introducedIn: FeatureVersion { .fifth }

    package let channel: ChannelID
    package let id: String
    /// nil removes it.
    package let bookmark: Bookmark?
    package let actor: Principal

    package init(_ bookmark: Bookmark, in channel: ChannelID, by actor: Principal) {
        self.channel = channel
        self.id = bookmark.id
        self.bookmark = bookmark
        self.actor = actor
    }

    package init(removing id: String, from channel: ChannelID, by actor: Principal) {
        self.channel = channel
        self.id = id
        self.bookmark = nil
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.id.fits(1...Bookmark.idBytesMax)
            && (self.bookmark.map { $0.isWellFormed && $0.id.utf8.elementsEqual(self.id.utf8) } ?? true)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.id)
        writer.write(self.bookmark)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.id = try reader.read(String.self, max: WireLimits.name)
        self.bookmark = try reader.readOptional()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setBookmark(self, &effects)
    }
}

extension ShardMachine {
    fileprivate mutating func setBookmark(_ command: SetBookmark, _ effects: inout ApplyEffects) throws(Refusal) {
        guard let index = self.visible(command.channel, to: command.actor) else { throw .notFound }
        if let refusal = self.channels.values[index].refusal(of: ChannelPatch(), by: command.actor) { throw refusal }
        var bookmarks = self.channels.values[index].bookmarks
        let position = bookmarks.firstIndex { $0.id.utf8.elementsEqual(command.id.utf8) }
        let change: (kind: ChannelChange.Kind, title: String, previous: String)
        switch (position, command.bookmark) {
        case (nil, nil): return
        case (nil, let new?):
            guard bookmarks.count < Bookmark.countMax else { throw .quota }
            bookmarks.append(new)
            change = (.bookmarkAdded, new.title, "")
        case (let position?, let new?):
            guard !new.hasBytes(of: bookmarks[position]) else { return }
            change = (.bookmarkChanged, new.title, bookmarks[position].title)
            bookmarks[position] = new
        case (let position?, nil): change = (.bookmarkRemoved, bookmarks.remove(at: position).title, "")
        }
        self.channels.values[index].bookmarks = bookmarks
        let key = RecordKey.of(command.channel)
        var writer = ByteWriter()
        writer.write(bookmarks)
        self.record(
            bookmarks.isEmpty
                ? .delete(kind: .bookmarks, key: key) : .put(kind: .bookmarks, key: key, value: writer.bytes),
            &effects)
        // The event tells clients to read the bookmarks again.
        self.emitChange(in: index, by: command.actor.user, key: nil, &effects) { .channelUpdated($0, $1) }
        self.keepChange(
            change.kind, in: index, by: command.actor.user, text: change.title, previous: change.previous, &effects)
    }

    mutating func restoreBookmarks(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard key.count == 16, let channel: ChannelID = RecordKey.id(key),
            let index = self.channels.index(forKey: channel)
        else { return false }
        var reader = ByteReader(value)
        self.channels.values[index].bookmarks = try reader.readArray(bytesEach: 3)
        return reader.isAtEnd
    }
}
