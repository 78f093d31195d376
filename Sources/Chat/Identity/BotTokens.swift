import ChatModel
import ClusterModel
import Crypto

/// Which token of which bot, and what for.
struct BotClaim: Sendable, Hashable {
    let bot: UserID
    let generation: UInt64
    let scopes: Scopes

    init(bot: UserID, generation: UInt64, scopes: Scopes) {
        self.bot = bot
        self.generation = generation
        self.scopes = scopes
    }

    init(_ record: BotRecord) {
        self.init(bot: record.id, generation: record.generation, scopes: record.scopes)
    }

    /// As the token says; whether it still holds, the directory knows.
    var authenticated: Authenticated {
        let session = SessionID(of: self.bot, generation: self.generation)
        return Authenticated(
            actor: Principal(user: self.bot, role: .member, session: session), issuedAt: .zero,
            expiresAt: BotTokens.end, scopes: self.scopes)
    }
}

/// Bots' tokens: `bot_` and base 64 of bot, generation and scopes (25 bytes) under a MAC of 32 bytes.
///
/// They do not expire, so that no list of ended ones could be short: the directory keeps the generation of the one that is
/// good. Nothing else of a token is stored.
struct BotTokens: Sendable {
    private static let prefix = "bot_"
    private static let claimBytes = 25
    private static let macBytes = 32
    /// The last second of the year 9999, for what asks when a token ends.
    static let end = Timestamp(milliseconds: 253_402_300_799_000)

    private let key: SymmetricKey

    init(_ secrets: ClusterSecrets) { self.key = secrets.derivedKey(for: "roost bot token 1") }

    static func mayBeOne(_ token: String) -> Bool { token.hasPrefix(Self.prefix) }

    func token(for claim: BotClaim) -> String {
        var writer = ByteWriter(reservingCapacity: Self.claimBytes + Self.macBytes)
        writer.write(claim.bot)
        writer.write(claim.generation)
        writer.write(claim.scopes)
        let mac = HMAC<SHA256>.authenticationCode(for: writer.bytes, using: self.key)
        return Self.prefix + Base64.encode(writer.bytes + Array(mac), .url)
    }

    /// - Returns: nil for whatever was not made here. Compares the MAC in constant time.
    func claim(of token: String, after restoration: Restoration? = nil) -> BotClaim? {
        guard token.utf8.count <= 128, Self.mayBeOne(token),
            let bytes = Base64.decode(token.utf8.dropFirst(Self.prefix.utf8.count), .url),
            bytes.count == Self.claimBytes + Self.macBytes
        else { return nil }
        let claim = Array(bytes.prefix(Self.claimBytes))
        let mac = Array(bytes.suffix(Self.macBytes))
        let isOwn = HMAC<SHA256>.isValidAuthenticationCode(mac, authenticating: claim, using: self.key)
        var reader = ByteReader(claim)
        guard let bot = try? reader.read(UserID.self), let generation = try? reader.read(UInt64.self),
            let scopes = try? reader.read(Scopes.self), scopes.fitBot
        else { return nil }
        guard isOwn || restoration?.botTokens[bot]?.digest == DigestHash.digest(of: Array(token.utf8)) else {
            return nil
        }
        return BotClaim(bot: bot, generation: generation, scopes: scopes)
    }
}

extension ClusterSecrets {
    /// The SHA-256 of the bot's current token, by which a restored cluster with other keys recognises it.
    package func tokenHash(of bot: BotRecord) -> ClusterModel.Digest {
        DigestHash.digest(of: Array(BotTokens(self).token(for: BotClaim(bot)).utf8))
    }
}
