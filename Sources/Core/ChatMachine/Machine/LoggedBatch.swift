import ChatModel
import ClusterModel

/// Several commands as one log entry: a byte in the place of their schema's version, then each as a frame.
///
/// Whatever an entry holds, it costs every replica a place in the log, a record on disk, an array and the references to
/// it. Nothing is decided together: each command is applied as by itself, in their order, and has its own result.
///
/// Either all commands have tickets or none has. A frame that begins with `ticketMark` holds the next command's ticket,
/// and the commands after that one count on from it.
package struct LoggedBatch: Sendable {
    /// Below it are the versions that commands are decided by.
    package static let schemaVersion: UInt8 = 0x80
    static let ticketMark: UInt8 = 0x81

    private var writer: ByteWriter
    package private(set) var count = 0
    private var lastTicket: Ticket?

    /// - Parameter capacity: about as many bytes as will be written.
    package init(reservingCapacity capacity: Int) {
        self.writer = ByteWriter(reservingCapacity: capacity)
        self.writer.write(Self.schemaVersion)
    }

    /// An entry's bytes, of one command at least.
    package var bytes: [UInt8] { self.writer.bytes }

    /// - Returns: false, with nothing added, where the entry would be longer than `bytesMax`, or would mix commands with and
    ///   without a ticket. It takes any first command.
    package mutating func append(_ proposed: ProposedCommand, ticket: Ticket? = nil, bytesMax: Int) -> Bool {
        guard self.count == 0 || (ticket == nil) == (self.lastTicket == nil) else { return false }
        let start = self.writer.count
        if let ticket, ticket != self.lastTicket?.next {
            self.writer.writeFrame { writer in
                writer.write(Self.ticketMark)
                writer.write(ticket.sender)
                ticket.encodeWithoutSender(into: &writer)
            }
        }
        self.writer.writeFrame { proposed.encode(into: &$0) }
        guard self.count == 0 || self.writer.count <= bytesMax else {
            self.writer.removeAll(from: start)
            return false
        }
        self.count += 1
        self.lastTicket = ticket
        return true
    }
}

/// Where the commands of a log entry stand in its bytes, one after the other.
///
/// It includes commands that take no effect. To apply an entry, use `ShardMachine.admit`.
package struct LoggedCommandPlaces: Sendable {
    private var reader: ByteReader
    private let isBatch: Bool
    /// Of the command that `next` has returned last.
    package private(set) var ticket: Ticket?

    /// - Parameter bytes: of a `LoggedBatch`; everything else is one command.
    package init(_ bytes: [UInt8]) {
        self.isBatch = bytes.first == LoggedBatch.schemaVersion
        self.reader = ByteReader(bytes, in: (self.isBatch ? 1 : 0)..<bytes.count)
    }

    /// - Returns: nil behind the last.
    /// - Throws: for bytes that are no batch, wherever they cease to be one.
    package mutating func next() throws(WireError) -> Range<Int>? {
        guard !self.reader.isAtEnd else { return nil }
        guard self.isBatch else { return self.reader.readRest() }
        let frame = try self.reader.readFrame()
        guard !frame.isEmpty, self.reader.array[frame.lowerBound] == LoggedBatch.ticketMark else {
            self.ticket = self.ticket?.next
            return frame
        }
        var fields = ByteReader(self.reader.array, in: frame.lowerBound + 1..<frame.upperBound)
        self.ticket = try Ticket(of: try fields.read(), from: &fields)
        guard fields.isAtEnd else { throw .trailingBytes(fields.remaining) }
        return try self.reader.readFrame()
    }
}
