import ClusterModel

// Notices follow from a shard's log, so every replica gives a notice the same position. A node can therefore continue
// at any replica, and can tell when it has missed one.

/// A point among the notices of one shard.
package struct NoticePosition: Hashable, Sendable, Comparable {
    /// A forced group reuses log indices.
    package let incarnation: GroupIncarnation
    package let index: LogIndex
    /// Among the notices of the entry.
    package let ordinal: UInt32

    /// Without an ordinal, the position is after all notices of the entry.
    package init(_ incarnation: GroupIncarnation, _ index: LogIndex, ordinal: UInt32 = .max) {
        self.incarnation = incarnation
        self.index = index
        self.ordinal = ordinal
    }

    package static func < (left: NoticePosition, right: NoticePosition) -> Bool {
        (left.incarnation, left.index, left.ordinal) < (right.incarnation, right.index, right.ordinal)
    }
}

/// A notice and its position.
package struct LoggedNotice: Hashable, Sendable {
    package let shard: ShardID
    /// The shard has no notice between this position and `position`.
    package let previous: NoticePosition
    package let position: NoticePosition
    package let user: UserID
    package let notice: UserNotice

    package init(shard: ShardID, previous: NoticePosition, position: NoticePosition, user: UserID, notice: UserNotice) {
        self.shard = shard
        self.previous = previous
        self.position = position
        self.user = user
        self.notice = notice
    }
}

/// How far a replica has applied its log, and which notices it can repeat.
package struct NoticeMark: Hashable, Sendable {
    package let shard: ShardID
    /// The replica has every notice after this position.
    package let floor: NoticePosition
    /// The shard has no notice between this position and `applied`.
    package let last: NoticePosition
    package let applied: NoticePosition

    package init(shard: ShardID, floor: NoticePosition, last: NoticePosition, applied: NoticePosition) {
        self.shard = shard
        self.floor = floor
        self.last = last
        self.applied = applied
    }
}

extension NoticePosition: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.incarnation)
        writer.write(self.index)
        writer.write(self.ordinal)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.incarnation = try reader.read()
        self.index = try reader.read()
        self.ordinal = try reader.read()
    }
}

extension LoggedNotice: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.previous)
        writer.write(self.position)
        writer.write(self.user)
        writer.write(self.notice)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            shard: try reader.read(), previous: try reader.read(), position: try reader.read(),
            user: try reader.read(), notice: try reader.read())
    }
}

extension NoticeMark: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.floor)
        writer.write(self.last)
        writer.write(self.applied)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            shard: try reader.read(), floor: try reader.read(), last: try reader.read(), applied: try reader.read())
    }
}
