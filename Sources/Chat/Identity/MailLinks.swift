import ChatModel
import ClusterModel

/// What the token of a link in a mail says.
package struct MailLink: Sendable, Hashable {
    package enum Purpose: UInt8, Sendable, Hashable {
        case verify = 1
        case reset = 2
        case unsubscribe = 3
    }

    /// The administrator who was given a link to another person's account.
    package struct Issuer: Sendable, Hashable {
        package let user: UserID
        /// `AccountRecord.version`. Losing the role changes it, so the link stays void when the role returns.
        package let version: UInt64

        package init(user: UserID, version: UInt64) {
            self.user = user
            self.version = version
        }
    }

    package let purpose: Purpose
    package let user: UserID
    /// `MailAccount.stamp`. For `.unsubscribe` it is `MailAccount.epoch`, because that link outlasts a new password.
    package let stamp: UInt64
    package let expiresAt: Timestamp
    /// nil for a link that goes to the person's own mailbox.
    package let issuer: Issuer?

    package init(_ purpose: Purpose, user: UserID, stamp: UInt64, expiresAt: Timestamp, issuer: Issuer? = nil) {
        self.purpose = purpose
        self.user = user
        self.stamp = stamp
        self.expiresAt = expiresAt
        self.issuer = issuer
    }
}

/// Tokens for links: the claim and a MAC in base64url, so that any node can check them and none stores them.
package struct MailLinks: Sendable {
    private let signer: TokenSigner

    package init(_ secrets: ClusterSecrets) {
        self.signer = TokenSigner(secrets, purpose: "roost mail link 1", claimBytes: 32...56)
    }

    package func token(for link: MailLink) -> String {
        var writer = ByteWriter(reservingCapacity: 64)
        writer.write(link.user)
        writer.write(link.stamp)
        writer.write(link.expiresAt.milliseconds)
        if let issuer = link.issuer {
            writer.write(issuer.user)
            writer.write(issuer.version)
        }
        return self.signer.token(for: writer.bytes) { [link.purpose.rawValue] + $0 }
    }

    /// - Returns: nil for a token that is forged, expired or for another purpose.
    package func link(of token: String, for purpose: MailLink.Purpose, at now: Timestamp) -> MailLink? {
        guard let claim = self.signer.claim(of: token, signing: { [purpose.rawValue] + $0 }) else { return nil }
        var reader = ByteReader(claim)
        guard let user = try? reader.read(UserID.self), let stamp = try? reader.read(UInt64.self),
            let end = try? reader.read(Int64.self), now.milliseconds < end
        else { return nil }
        var issuer: MailLink.Issuer?
        if !reader.isAtEnd {
            guard let id = try? reader.read(UserID.self), let version = try? reader.read(UInt64.self) else {
                return nil
            }
            issuer = MailLink.Issuer(user: id, version: version)
        }
        return MailLink(purpose, user: user, stamp: stamp, expiresAt: Timestamp(milliseconds: end), issuer: issuer)
    }
}
