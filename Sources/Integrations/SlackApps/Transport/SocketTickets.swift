import ChatModel
import ClusterModel
import Identity
import Synchronization

/// The secret in the URL that `apps.connections.open` returns.
///
/// A load balancer may send the WebSocket to any node. The ticket names its issuer, which alone can redeem it, once.
struct SocketTicket: Wire, Equatable {
    let issuer: NodeID
    let bot: UserID
    let secret: [UInt8]

    private static let secretBytes = 24

    init(issuer: NodeID, bot: UserID) {
        self.issuer = issuer
        self.bot = bot
        self.secret = (0..<Self.secretBytes).map { _ in .random(in: .min ... .max) }
    }

    init?(_ text: String) {
        guard let bytes = Base64.decode(text.utf8, .url), let ticket = try? SocketTicket(encoded: bytes) else {
            return nil
        }
        self = ticket
    }

    var text: String { Base64.encode(self.encoded, .url) }

    func encode(into writer: inout ByteWriter) {
        writer.write(self.issuer)
        writer.write(self.bot)
        writer.write(self.secret)
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.issuer = try reader.read()
        self.bot = try reader.read()
        self.secret = try reader.readBytes(max: Self.secretBytes)
    }
}

/// The unused tickets that this node has issued. Thread-safe.
final class SocketTickets: Sendable {
    private struct Issued {
        let secret: [UInt8]
        let session: SessionID
        let expiry: ContinuousClock.Instant
    }

    private static let life = Duration.seconds(60)
    private static let perAppMax = 32

    private let issued = Mutex<[UserID: [Issued]]>([:])

    func issue(to actor: Principal, by node: NodeID, at now: ContinuousClock.Instant = .now) -> SocketTicket {
        let ticket = SocketTicket(issuer: node, bot: actor.user)
        self.issued.withLock { issued in
            issued = issued.filter { $0.value.contains { $0.expiry > now } }
            let new = Issued(secret: ticket.secret, session: actor.session, expiry: now + Self.life)
            issued[actor.user] = issued[actor.user, default: []].suffix(Self.perAppMax - 1) + [new]
        }
        return ticket
    }

    /// - Returns: the session of the token that asked for the ticket; nil if it is unknown, used or expired.
    func redeem(_ ticket: SocketTicket, at now: ContinuousClock.Instant = .now) -> SessionID? {
        self.issued.withLock { issued in
            guard let place = issued[ticket.bot]?.firstIndex(where: { ConstantTime.equal($0.secret, ticket.secret) }),
                let found = issued[ticket.bot]?.remove(at: place)
            else { return nil }
            return now < found.expiry ? found.session : nil
        }
    }
}
