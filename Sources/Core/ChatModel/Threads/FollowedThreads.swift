import ClusterModel

/// A thread in a person's list of those that it follows.
package struct FollowedThread: Hashable, Sendable {
    package let root: MessageID
    /// When the last reply was written; without one, the root.
    package let activeAt: Timestamp
    package let state: ThreadState

    package init(root: MessageID, activeAt: Timestamp, state: ThreadState) {
        self.root = root
        self.activeAt = activeAt
        self.state = state
    }

    package var place: ThreadPlace { ThreadPlace(activeAt: self.activeAt, root: self.root) }
}

/// Where a thread stands in the list, which goes from the greatest place to the least: newest activity first.
package struct ThreadPlace: Hashable, Sendable, Comparable {
    package let activeAt: Timestamp
    package let root: MessageID

    package init(activeAt: Timestamp, root: MessageID) {
        self.activeAt = activeAt
        self.root = root
    }

    package static func < (left: ThreadPlace, right: ThreadPlace) -> Bool {
        (left.activeAt, left.root) < (right.activeAt, right.root)
    }
}

extension FollowedThread: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.root)
        writer.write(self.activeAt)
        writer.write(self.state)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(root: try reader.read(), activeAt: try reader.read(), state: try reader.read())
    }
}

extension ThreadPlace: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.activeAt)
        writer.write(self.root)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(activeAt: try reader.read(), root: try reader.read())
    }
}
