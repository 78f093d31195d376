import ChatModel
import ClusterModel
import Crypto

/// What an access key allows: one person, one file, one purpose, until some moment.
package struct FileGrant: Sendable, Hashable {
    package enum Purpose: Character, Sendable, CaseIterable {
        case read = "r"
        case write = "w"
        /// Reading the small picture instead of the file.
        case preview = "p"
    }

    package let purpose: Purpose
    package let file: FileID
    /// For whom it was made. Whether they may still see the file is asked at each use.
    package let actor: Principal
    /// Whole seconds.
    package let expiresAt: Timestamp

    package init(_ purpose: Purpose, _ file: FileID, for actor: Principal, until expiresAt: Timestamp) {
        self.purpose = purpose
        self.file = file
        self.actor = actor
        self.expiresAt = Timestamp(milliseconds: expiresAt.milliseconds / 1_000 * 1_000)
    }
}

/// Credentials for S3 that are derived and not stored: the access key is the grant in plain letters, and the secret a MAC
/// of it, which every node can make.
package struct FileAccessKeys: Sendable {
    private let key: SymmetricKey

    package init(_ secrets: ClusterSecrets) {
        self.key = HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: secrets.macKey), info: Array("roost file access key 1".utf8),
            outputByteCount: 32)
    }

    package func secret(of accessKey: String) -> String {
        Hexadecimal.text(HMAC<SHA256>.authenticationCode(for: Array(accessKey.utf8), using: self.key))
    }
}

extension FileGrant {
    /// Letters and digits only: purpose, role, file, user, session, and the seconds of the end.
    package var accessKey: String {
        "\(self.purpose.rawValue)\(self.actor.role.rawValue)" + Base32.text(self.file.high, self.file.low)
            + Base32.text(self.actor.user.high, self.actor.user.low)
            + Base32.text(self.actor.session.high, self.actor.session.low)
            + String(self.expiresAt.milliseconds / 1_000, radix: 36)
    }

    /// - Returns: nil for what is no access key. Whether it is one of ours the signature tells.
    package init?(accessKey: String) {
        let letters = Array(accessKey)
        guard (81...96).contains(letters.count), let purpose = Purpose(rawValue: letters[0]),
            let role = letters[1].wholeNumberValue.flatMap(UInt16.init(exactly:)).flatMap(Role.init(rawValue:)),
            let seconds = Int64(String(letters[80...]), radix: 36), (0...Int64(UInt32.max)).contains(seconds)
        else { return nil }
        func pair(_ start: Int) -> (UInt64, UInt64)? { Base32.pair(String(letters[start..<start + 26]).utf8) }
        guard let file = pair(2), let user = pair(28), let session = pair(54) else { return nil }
        self.init(
            purpose, FileID(high: file.0, low: file.1),
            for: Principal(
                user: UserID(high: user.0, low: user.1), role: role,
                session: SessionID(high: session.0, low: session.1)),
            until: Timestamp(milliseconds: seconds * 1_000))
    }
}
