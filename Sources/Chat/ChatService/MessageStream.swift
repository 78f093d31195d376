import ChatModel
import ClusterModel

/// A message that an app is still writing. The nodes hold it in memory, because a log entry for each word would cost too much.
///
/// Copies merge in any order, so an app can send each request to another node.
package struct MessageStream: Hashable, Sendable {
    package enum State: UInt16, Hashable, Sendable, CaseIterable, ByteCoded {
        case open = 1
        /// The final text is being stored. The pieces stay, because that may fail and be repeated.
        case stopping = 2
        case closed = 3
        package static var wireName: StaticStringName { "MessageStream.State" }
    }

    /// What one request has added.
    package struct Piece: Hashable, Comparable, Sendable {
        /// In milliseconds, and later than every piece that its node knew.
        package let time: Int64
        package let id: UInt64
        package let bytes: [UInt8]

        package init(time: Int64, id: UInt64, bytes: [UInt8]) {
            self.time = time
            self.id = id
            self.bytes = bytes
        }

        package static func < (left: Piece, right: Piece) -> Bool { (left.time, left.id) < (right.time, right.id) }
    }

    /// With the pieces' own fields. A whole stream must fit into one message between nodes.
    package static let bytesMax = 512 << 10
    private static let pieceOverhead = 20

    package let message: MessageID
    package let author: UserID
    package private(set) var state: State
    /// In order.
    package private(set) var pieces: [Piece]
    /// How many pieces a node is known to have.
    package private(set) var knownCount: UInt32

    package init(_ message: MessageID, by author: UserID) {
        self.message = message
        self.author = author
        self.state = .open
        self.pieces = []
        self.knownCount = 0
    }

    package var hasGaps: Bool { self.state != .closed && self.pieces.count < self.knownCount }
    package var size: Int { self.pieces.reduce(0) { $0 + $1.bytes.count + Self.pieceOverhead } }

    /// The part to merge and to share for a new last piece.
    package func addition(_ bytes: [UInt8], at now: Timestamp) -> MessageStream {
        var part = MessageStream(self.message, by: self.author)
        let time = max(now.milliseconds, (self.pieces.last?.time ?? 0) + 1)
        part.pieces = [Piece(time: time, id: .random(in: .min ... .max), bytes: bytes)]
        part.knownCount = UInt32(self.pieces.count + 1)
        return part
    }

    /// The part to merge and to share for a later state.
    package func change(to state: State) -> MessageStream {
        var part = MessageStream(self.message, by: self.author)
        part.state = state
        return part
    }

    package mutating func merge(_ other: MessageStream) {
        if other.state.rawValue > self.state.rawValue { self.state = other.state }
        guard self.state != .closed else { return self.pieces = [] }
        if let first = other.pieces.first, let last = self.pieces.last, first <= last {
            let known = Set(self.pieces.map(\.id))
            self.pieces = (self.pieces + other.pieces.filter { !known.contains($0.id) }).sorted()
        } else {
            self.pieces += other.pieces
        }
        self.knownCount = max(self.knownCount, other.knownCount, UInt32(self.pieces.count))
    }
}

extension MessageStream.Piece: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.time)
        writer.write(self.id)
        writer.write(self.bytes)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            time: try reader.read(), id: try reader.read(), bytes: try reader.readBytes(max: MessageStream.bytesMax))
    }
}

extension MessageStream: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.author)
        writer.write(self.state)
        writer.write(self.knownCount)
        writer.write(self.pieces)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.author = try reader.read()
        self.state = try reader.read()
        self.knownCount = try reader.read()
        self.pieces = try reader.readArray(bytesEach: 17)
    }
}
