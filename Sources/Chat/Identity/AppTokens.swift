import ChatModel
import ChatService
import ClusterModel

/// An app's token: a prefix, and in hexadecimal the bot, the time of issue and 24 random bytes.
///
/// It depends on none of the cluster's keys. The directory stores its hash, so it also works after a restore.
struct AppToken: Sendable {
    /// Client libraries tell the two kinds apart by these prefixes.
    enum Kind: String {
        case bot = "xoxb-"
        case socket = "xapp-"
    }

    private static let randomBytes = 24
    private static let byteCount = 16 + 8 + Self.randomBytes

    let kind: Kind
    let bot: UserID
    let issuedAt: Timestamp
    let text: String

    init(new kind: Kind, for bot: UserID, at now: Timestamp) {
        (self.kind, self.bot, self.issuedAt) = (kind, bot, now)
        self.text = kind.rawValue + Hexadecimal.text(bot.encoded + now.encoded) + Self.random(Self.randomBytes)
    }

    /// Checks only the form.
    init?(_ text: String, _ kind: Kind) {
        guard text.utf8.starts(with: kind.rawValue.utf8), text.utf8.count == kind.rawValue.count + 2 * Self.byteCount,
            let bytes = Hexadecimal.bytes(text.utf8.dropFirst(kind.rawValue.count))
        else { return nil }
        var reader = ByteReader(bytes)
        guard let bot = try? reader.read(UserID.self), let at = try? reader.read(Timestamp.self) else { return nil }
        (self.kind, self.bot, self.issuedAt, self.text) = (kind, bot, at, text)
    }

    var digest: Digest { DigestHash.digest(of: Array(self.text.utf8)) }

    /// - Returns: nil unless this is a current token of its app. The bot's rights are not checked.
    func authenticated(by accounts: AccountTable) -> Authenticated? {
        guard let app = accounts.app(self.bot), let secrets = app.secrets, let actor = app.actor,
            let bot = accounts.bot(self.bot),
            ConstantTime.equal((self.kind == .bot ? secrets.botToken : secrets.appToken).encoded, self.digest.encoded)
        else { return nil }
        return Authenticated(actor: actor, issuedAt: .zero, expiresAt: BotTokens.end, scopes: bot.scopes)
    }

    /// Whether it may be so new that this node's copy of the directory lacks it. Allows for clocks that differ.
    func isRecent(at now: Timestamp) -> Bool {
        let skew = AccessTokens.skewSeconds * 1_000
        return now.advanced(byMilliseconds: -skew) < self.issuedAt && self.issuedAt < now.advanced(byMilliseconds: skew)
    }

    static func random(_ bytes: Int) -> String {
        Hexadecimal.text((0..<bytes).map { _ in UInt8.random(in: .min ... .max) })
    }
}

/// New secrets of an app, as they are shown once.
package struct IssuedAppSecrets: Sendable {
    package let botToken: String
    package let appToken: String
    package let stored: AppSecrets

    package init(for bot: UserID, at now: Timestamp) {
        let (botToken, appToken) = (AppToken(new: .bot, for: bot, at: now), AppToken(new: .socket, for: bot, at: now))
        self.botToken = botToken.text
        self.appToken = appToken.text
        self.stored = AppSecrets(
            id: .random(in: .min ... .max), botToken: botToken.digest, appToken: appToken.digest,
            signingSecret: AppToken.random(16))
    }
}
