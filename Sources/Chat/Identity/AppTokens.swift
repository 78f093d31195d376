import ChatModel
import ChatService
import ClusterModel

/// An app's token: a prefix, and in hexadecimal the bot, the time of issue and 24 secret bytes.
///
/// Checking it needs none of the cluster's keys. The directory stores its hash, so it also works after a restore.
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

    init(new kind: Kind, for bot: UserID, at now: Timestamp, secret: [UInt8]) {
        (self.kind, self.bot, self.issuedAt) = (kind, bot, now)
        self.text =
            kind.rawValue + Hexadecimal.text(bot.encoded + now.encoded)
            + Hexadecimal.text(secret.prefix(Self.randomBytes))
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
        func random(_ purpose: String) -> [UInt8] { (0..<32).map { _ in UInt8.random(in: .min ... .max) } }
        self.init(for: bot, at: now, id: .random(in: .min ... .max), secret: random)
    }

    /// For a request with an idempotency key. The id is the time of issue, so that a retry can derive them again.
    package init(for bot: UserID, at time: Timestamp, by user: UserID, key: String, _ secrets: ClusterSecrets) {
        func derived(_ purpose: String) -> [UInt8] {
            secrets.derivedSecret(user: user, idempotencyKey: "app \(purpose) \(bot) \(time.milliseconds) \(key)")
        }
        self.init(for: bot, at: time, id: UInt64(clamping: time.milliseconds), secret: derived)
    }

    /// - Returns: nil unless a request of this user with this key has issued `stored`.
    package static func reissuing(
        _ stored: AppSecrets, for bot: UserID, by user: UserID, key: String, _ secrets: ClusterSecrets
    ) -> IssuedAppSecrets? {
        let time = Timestamp(milliseconds: Int64(clamping: stored.id))
        let issued = IssuedAppSecrets(for: bot, at: time, by: user, key: key, secrets)
        return ConstantTime.equal(issued.stored.encoded, stored.encoded) ? issued : nil
    }

    private init(for bot: UserID, at now: Timestamp, id: UInt64, secret: (_ purpose: String) -> [UInt8]) {
        let botToken = AppToken(new: .bot, for: bot, at: now, secret: secret("bot"))
        let appToken = AppToken(new: .socket, for: bot, at: now, secret: secret("socket"))
        self.botToken = botToken.text
        self.appToken = appToken.text
        self.stored = AppSecrets(
            id: id, botToken: botToken.digest, appToken: appToken.digest,
            signingSecret: Hexadecimal.text(secret("signing").prefix(16)))
    }
}
