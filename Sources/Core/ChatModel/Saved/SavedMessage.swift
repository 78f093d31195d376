import ClusterModel

/// A message that a user saved for later. Only its ID is stored; its text is read with the user's current rights.
package struct SavedMessage: Hashable, Sendable, Comparable, Wire {
    package let message: MessageID
    package let at: Timestamp

    package init(_ message: MessageID, at: Timestamp) {
        self.message = message
        self.at = at
    }

    package static func < (left: SavedMessage, right: SavedMessage) -> Bool {
        (left.at, left.message.channel, left.message.seq) < (right.at, right.message.channel, right.message.seq)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.at)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), at: try reader.read())
    }
}
