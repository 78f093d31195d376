import ClusterModel

/// What one user wants to hear of some channels beyond mentions. The user's shard sends it to the channels' shard.
package struct WatchUpdate: Hashable, Sendable {
    package struct Entry: Hashable, Sendable {
        package let channel: ChannelID
        /// Identifies the membership. An update from before a leave must not apply after a later join.
        package let joinedSeq: UInt64
        /// With `mentions` only the keywords notify. `none` ends the watch.
        package let level: NotifyLevel

        package init(channel: ChannelID, joinedSeq: UInt64, level: NotifyLevel) {
            self.channel = channel
            self.joinedSeq = joinedSeq
            self.level = level
        }
    }

    package static let entriesMax = 1000

    package let user: UserID
    package let keywords: [String]
    package let entries: [Entry]

    package init(user: UserID, keywords: [String], entries: [Entry]) {
        self.user = user
        self.keywords = keywords
        self.entries = entries
    }
}

/// What one member wants to hear of one channel beyond mentions.
package struct ChannelWatch: Hashable, Sendable {
    package let wantsAll: Bool
    package let keywords: [String]

    /// Returns nil if there is nothing to watch for.
    package init?(level: NotifyLevel, keywords: [String]) {
        guard level == .all || (level == .mentions && !keywords.isEmpty) else { return nil }
        self.wantsAll = level == .all
        self.keywords = keywords
    }
}

extension WatchUpdate.Entry: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.writeVariable(self.joinedSeq)
        writer.write(self.level)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(channel: try reader.read(), joinedSeq: try reader.readVariable(), level: try reader.read())
    }
}

extension WatchUpdate: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(keywords: self.keywords)
        writer.write(self.entries)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            user: try reader.read(), keywords: try reader.readKeywords(), entries: try reader.readArray(bytesEach: 18))
    }
}

extension ChannelWatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.wantsAll)
        writer.write(keywords: self.keywords)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.wantsAll = try reader.read()
        self.keywords = try reader.readKeywords()
    }
}
