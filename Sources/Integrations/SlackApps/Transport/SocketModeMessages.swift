// The arguments and results of Socket Mode's calls between nodes. A change of layout needs a new call number.

import ChatModel
import ChatService
import ClusterModel

/// What a node can do for an app, from worst to best.
enum Availability: UInt16, ByteCoded, Comparable {
    case absent = 0
    /// Its connections do not answer pings.
    case stalled = 1
    /// The node drains, and has just asked the app to connect elsewhere.
    case reconnecting = 2
    case ready = 3

    static var wireName: StaticStringName { "Availability" }
    static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

struct EnvelopeRequest: Wire, Equatable {
    let bot: UserID
    let envelope: Envelope
    /// Set when no node has a better connection.
    let acceptsStalled: Bool

    init(_ envelope: Envelope, to bot: UserID, acceptsStalled: Bool) {
        self.bot = bot
        self.envelope = envelope
        self.acceptsStalled = acceptsStalled
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(self.bot)
        writer.write(self.envelope.id)
        writer.write(self.envelope.frame)
        writer.write(self.acceptsStalled)
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.bot = try reader.read()
        self.envelope = Envelope(id: try reader.read(String.self, max: 64), frame: try reader.readBytes())
        self.acceptsStalled = try reader.read(Bool.self)
    }
}

struct EnvelopeReply: Wire, Equatable {
    /// nil if the node has no connection for the envelope, and did not send it.
    let answer: AppAnswer?

    init(_ answer: AppAnswer?) { self.answer = answer }

    func encode(into writer: inout ByteWriter) {
        writer.write(self.answer != nil)
        guard let answer = self.answer else { return }
        writer.write(answer.status.rawValue)
        writer.write(answer.outcome.failure ?? "")
        writer.write(answer.outcome.milliseconds)
        writer.write(answer.outcome.answer)
    }

    init(from reader: inout ByteReader) throws(WireError) {
        guard try reader.read(Bool.self) else {
            self.answer = nil
            return
        }
        let status = AppAnswer.Status(rawValue: try reader.read(String.self, max: 64)) ?? .unanswered
        let failure = try reader.read(String.self, max: 4_096)
        let outcome = PostOutcome(
            status: status == .acknowledged ? 200 : nil, failure: failure.isEmpty ? nil : failure,
            milliseconds: try reader.read(), answer: try reader.readBytes())
        self.answer = AppAnswer(status, outcome)
    }
}

struct TicketReply: Wire, Equatable {
    let session: SessionID?

    init(_ session: SessionID?) { self.session = session }
    func encode(into writer: inout ByteWriter) { writer.write(self.session) }
    init(from reader: inout ByteReader) throws(WireError) { self.session = try reader.readOptional() }
}
