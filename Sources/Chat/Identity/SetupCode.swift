import ChatModel
import ChatService
import ClusterModel
import Crypto

/// The secret that the first account needs on a server that has had a workspace before. Every node derives it from the
/// cluster's secrets, and shows it only in its data directory.
package struct SetupCode: Sendable {
    /// Ends the token key's id in a cluster that needs a code. The secrets are the directory's first record, so no node
    /// can accept a sign-up without knowing this.
    private static let mark = ".setup"
    /// Without characters that are easy to confuse.
    private static let alphabet = Array("abcdefghijkmnpqrstuvwxyz23456789")

    /// 120 bits in 24 characters.
    package let text: String

    /// nil once there is an administrator, and in a workspace that is really new.
    package init?(requiredIn directory: DirectorySnapshot) {
        guard let secrets = directory.secrets, secrets.tokenKeyID.hasSuffix(Self.mark) || directory.restoration != nil,
            directory.accounts.anyAdministrator == nil
        else { return nil }
        let bytes = secrets.derivedKey(for: "roost setup code 1").withUnsafeBytes { Array($0.prefix(24)) }
        self.text = String(bytes.map { Self.alphabet[Int($0) % Self.alphabet.count] })
    }

    /// The secrets for a new cluster whose first account needs a code.
    package static func required(in secrets: ClusterSecrets) -> ClusterSecrets {
        ClusterSecrets(
            tokenSigningKey: secrets.tokenSigningKey, tokenKeyID: secrets.tokenKeyID + Self.mark,
            macKey: secrets.macKey)
    }

    /// Case and white space do not count.
    package func matches(_ given: String) -> Bool {
        ConstantTime.equal(Array(given.lowercased().filter { !$0.isWhitespace }.utf8), Array(self.text.utf8))
    }
}
