import JSON
import JWTKit

/// One public key of a provider, for one algorithm.
///
/// JWTKit verifies the signatures. Its key sets are not used: one unusual key fails a whole set, and an unknown `kid`
/// falls back to the first key.
struct SigningKey: Sendable {
    /// No HMAC and no `none`: a public key must never serve as a secret.
    enum Algorithm: String, CaseIterable {
        case rs256 = "RS256"
        case rs384 = "RS384"
        case rs512 = "RS512"
        case ps256 = "PS256"
        case ps384 = "PS384"
        case ps512 = "PS512"
        case es256 = "ES256"
        case es384 = "ES384"
        case es512 = "ES512"
        case edDSA = "EdDSA"

        init?(name: String) { self.init(rawValue: name == "Ed25519" ? "EdDSA" : name) }

        fileprivate var keyType: (type: String, curve: String?) {
            switch self {
            case .rs256, .rs384, .rs512, .ps256, .ps384, .ps512: ("RSA", nil)
            case .es256: ("EC", "P-256")
            case .es384: ("EC", "P-384")
            case .es512: ("EC", "P-521")
            case .edDSA: ("OKP", "Ed25519")
            }
        }
    }

    private static let keysMax = 100

    let id: String?
    let algorithm: Algorithm
    private let verifier: any JWTAlgorithm

    /// The keys of a JSON Web Key Set that can verify signatures. Keys for encryption, RSA keys of fewer than 2,048 bits
    /// and malformed keys are skipped.
    static func all(in keySet: JSONObject) async -> [SigningKey] {
        var keys: [SigningKey] = []
        for entry in (keySet["keys"]?.asArray ?? []).prefix(Self.keysMax).compactMap(\.asObject) {
            for algorithm in Self.algorithms(of: entry) {
                guard let verifier = try? await Self.verifier(entry, algorithm) else { continue }
                keys.append(SigningKey(id: entry["kid"]?.asString, algorithm: algorithm, verifier: verifier))
            }
        }
        return keys
    }

    private static func algorithms(of entry: JSONObject) -> [Algorithm] {
        guard entry["use"]?.asString ?? "sig" == "sig", entry["key_ops"]?.asArray?.contains(.string("verify")) ?? true
        else { return [] }
        let named = entry["alg"]?.asString
        return Algorithm.allCases.filter { algorithm in
            let (type, curve) = algorithm.keyType
            return entry["kty"]?.asString == type && (curve == nil || entry["crv"]?.asString == curve)
                && named.map { Algorithm(name: $0) == algorithm } ?? true
        }
    }

    private static func verifier(_ entry: JSONObject, _ algorithm: Algorithm) async throws -> any JWTAlgorithm {
        func member(_ name: String) -> String { entry[name]?.asString ?? "" }
        func rsa() throws -> Insecure.RSA.PublicKey { try .init(modulus: member("n"), exponent: member("e")) }
        let point = (x: member("x"), y: member("y"))
        let keys = JWTKeyCollection()
        switch algorithm {
        case .rs256: await keys.add(rsa: try rsa(), digestAlgorithm: .sha256)
        case .rs384: await keys.add(rsa: try rsa(), digestAlgorithm: .sha384)
        case .rs512: await keys.add(rsa: try rsa(), digestAlgorithm: .sha512)
        case .ps256: await keys.add(pss: try rsa(), digestAlgorithm: .sha256)
        case .ps384: await keys.add(pss: try rsa(), digestAlgorithm: .sha384)
        case .ps512: await keys.add(pss: try rsa(), digestAlgorithm: .sha512)
        case .es256: await keys.add(ecdsa: try ES256PublicKey(parameters: point))
        case .es384: await keys.add(ecdsa: try ES384PublicKey(parameters: point))
        case .es512: await keys.add(ecdsa: try ES512PublicKey(parameters: point))
        case .edDSA: await keys.add(eddsa: try EdDSA.PublicKey(x: point.x, curve: .ed25519))
        }
        return try await keys.getKey()
    }

    /// A provider with one key may leave out `kid`, in the token or in the key set.
    func mayHaveSigned(_ token: SignedToken) -> Bool {
        self.algorithm == token.algorithm && (self.id == nil || token.keyID == nil || self.id == token.keyID)
    }

    func hasSigned(_ token: SignedToken) -> Bool {
        // The library throws for a signature of the wrong length.
        self.mayHaveSigned(token) && (try? self.verifier.verify(token.signature, signs: token.signedBytes)) == true
    }
}
