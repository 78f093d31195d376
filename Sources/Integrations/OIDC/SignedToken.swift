import ClientProtocol
import ClusterModel
import JSON
import SignOn

/// A JWT in compact form, parsed but not verified.
///
/// Header members that point to keys (`jku`, `x5u`, `jwk`, `x5c`) are never read: only the provider's key set counts.
struct SignedToken: Sendable {
    /// Room for the 200 groups that Entra ID puts into an ID token.
    static let bytesMax = 64 << 10

    let algorithm: SigningKey.Algorithm
    let keyID: String?
    /// The `typ` header in lowercase, without `application/`.
    let type: String?
    let claims: JSONObject
    let signedBytes: [UInt8]
    let signature: [UInt8]

    init(_ text: String) throws(SignOnError) {
        guard text.utf8.count <= Self.bytesMax else { throw .invalid("the token is too long") }
        let parts = text.utf8.split(separator: UInt8(ascii: "."), maxSplits: 5, omittingEmptySubsequences: false)
        guard parts.count != 5 else { throw .invalid("the token is encrypted; turn token encryption off") }
        guard parts.count == 3, let header = Self.object(parts[0]), let claims = Self.object(parts[1]),
            let signature = Base64.decode(parts[2], .url)
        else { throw .invalid("the token is not a JWT") }
        let name = header["alg"]?.asString ?? ""
        guard let algorithm = SigningKey.Algorithm(name: name) else {
            throw .invalid("the token's algorithm \(SignOnError.quote(name)) is not accepted; use RS256 or ES256")
        }
        guard header["crit"] == nil else { throw .invalid("the token has critical header extensions") }
        self.algorithm = algorithm
        self.keyID = header["kid"]?.asString
        self.type = header["typ"]?.asString?.lowercased().split(separator: "/").last.map(String.init)
        self.claims = claims
        self.signedBytes = Array(text.utf8.dropLast(parts[2].count + 1))
        self.signature = signature
    }

    private static func object(_ part: some Collection<UInt8>) -> JSONObject? {
        Base64.decode(part, .url).flatMap { try? JSONValue(parsing: $0).asObject }
    }

    /// A claim that is a string and not empty.
    func text(_ name: String) -> String? {
        self.claims[name]?.asString.flatMap { $0.isEmpty ? nil : $0 }
    }

    var audiences: [String] {
        self.claims["aud"]?.asArray?.compactMap(\.asString) ?? self.text("aud").map { [$0] } ?? []
    }

    /// - Returns: nil if the claim is absent.
    func time(_ name: String) throws(SignOnError) -> Timestamp? {
        let seconds: Double
        switch self.claims[name] {
        case nil: return nil
        case .integer(let value): seconds = Double(value)
        case .number(let value): seconds = value
        default: throw .invalid("the token's \(name) is not a number")
        }
        guard (0..<1e12).contains(seconds) else { throw .invalid("the token's \(name) is out of range") }
        return Timestamp(milliseconds: Int64(seconds * 1_000))
    }
}
