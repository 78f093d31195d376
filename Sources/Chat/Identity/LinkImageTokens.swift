import ChatModel
import ClusterModel
import Crypto

/// Signs the addresses at which a node gives foreign pictures. An `img` element cannot send an access token.
package struct LinkImageTokens: Sendable {
    private static let macBytes = 16
    private static let hourMilliseconds: Int64 = 3_600_000

    private let key: SymmetricKey

    package init(_ secrets: ClusterSecrets) { self.key = secrets.derivedKey(for: "roost link image 1") }

    /// Valid for at least an hour. All of one hour are equal, so that browsers find the picture in their cache.
    package func token(for url: String, _ actor: Principal, at now: Timestamp) -> String {
        var writer = ByteWriter()
        writer.write(actor)
        writer.write(Timestamp(milliseconds: (now.milliseconds / Self.hourMilliseconds + 2) * Self.hourMilliseconds))
        return Base64.encode(self.mac(writer.bytes, url) + writer.bytes, .url)
    }

    /// For whom the token was made; nil if it is forged, has expired or is for another URL.
    package func holder(of token: String, for url: String, at now: Timestamp) -> Principal? {
        guard token.utf8.count <= 256, let bytes = Base64.decode(token.utf8, .url) else { return nil }
        let grant = Array(bytes.dropFirst(Self.macBytes))
        guard ConstantTime.equal(self.mac(grant, url), Array(bytes.prefix(Self.macBytes))) else { return nil }
        var reader = ByteReader(grant)
        guard let actor = try? reader.read(Principal.self), let end = try? reader.read(Timestamp.self), now < end else {
            return nil
        }
        return actor
    }

    private func mac(_ grant: [UInt8], _ url: String) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(grant)
        writer.write(url)
        return Array(HMAC<SHA256>.authenticationCode(for: writer.bytes, using: self.key).prefix(Self.macBytes))
    }
}
