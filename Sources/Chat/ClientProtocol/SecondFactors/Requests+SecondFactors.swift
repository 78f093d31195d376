import ChatModel
import ClusterModel
import JSON

// The bodies of requests about second factors. Credentials are in the JSON form that browsers make with `toJSON()`.

/// A request that changes second factors, and may confirm that with the password.
package struct ConfirmationRequest: Sendable, Hashable {
    package let password: String?

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        self.password = fields.optionalString("password")
        if let password = self.password, password.utf8.count > LoginRequest.bytesMax {
            fields.refuse("password", .tooLong(max: LoginRequest.bytesMax, .bytes))
        }
        if let problem = fields.problem { throw problem }
    }
}

/// `POST /auth/totp/confirm` and `DELETE /auth/totp`
package struct CodeRequest: Sendable, Hashable {
    package static let bytesMax = 128

    package let code: String

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let code = fields.string("code")
        if let code, !code.fits(1...Self.bytesMax) {
            fields.refuse("code", .length(code.utf8.count, outside: 1...Self.bytesMax, .bytes))
        }
        if let problem = fields.problem { throw problem }
        guard let code else { throw Problem(.invalid) }
        self.code = code
    }
}

/// `POST /auth/passkeys`
package struct NewPasskeyRequest: Sendable, Hashable {
    package let name: String
    package let attestation: PasskeyAttestation

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let name = fields.string("name", .displayName)
        if let problem = fields.problem { throw problem }
        guard let name else { throw Problem(.invalid) }
        self.name = name
        let credential = try CredentialReader(object, "credential")
        self.attestation = PasskeyAttestation(
            credentialID: credential.id, clientData: try credential.bytes("clientDataJSON"),
            attestationObject: try credential.bytes("attestationObject"))
    }
}

/// An authenticator's response to `navigator.credentials.create`.
package struct PasskeyAttestation: Sendable, Hashable {
    package let credentialID: [UInt8]
    package let clientData: [UInt8]
    package let attestationObject: [UInt8]
}

/// An authenticator's response to `navigator.credentials.get`.
package struct PasskeyAssertion: Sendable, Hashable {
    package let credentialID: [UInt8]
    package let clientData: [UInt8]
    package let authenticatorData: [UInt8]
    package let signature: [UInt8]
    /// Nil if the authenticator sent no user handle, or one that is not a user's id.
    package let user: UserID?

    /// Reads the field `passkey` of `POST /auth/login`. Nil if the request has none.
    package init?(in object: JSONObject) throws(Problem) {
        guard object["passkey"] ?? .null != .null else { return nil }
        let credential = try CredentialReader(object, "passkey")
        self.credentialID = credential.id
        self.clientData = try credential.bytes("clientDataJSON")
        self.authenticatorData = try credential.bytes("authenticatorData")
        self.signature = try credential.bytes("signature")
        self.user = try credential.optionalBytes("userHandle").flatMap { try? UserID(encoded: $0) }
    }
}

private struct CredentialReader {
    private static let bytesMax = 8_192

    let id: [UInt8]
    private let field: String
    private let response: JSONObject

    init(_ request: JSONObject, _ field: String) throws(Problem) {
        guard let credential = request[field]?.asObject, let response = credential["response"]?.asObject else {
            throw Problem([FieldError(field: field, .wrongType("a WebAuthn credential with a response"))])
        }
        guard credential["type"]?.asString?.utf8.elementsEqual("public-key".utf8) == true else {
            throw Problem([FieldError(field: "\(field).type", .notAllowedValue("must be 'public-key'"))])
        }
        let id = try Self.decode(credential["id"], "\(field).id", max: Passkey.credentialIDBytesMax)
        if let raw = credential["rawId"], try Self.decode(raw, "\(field).rawId", max: Self.bytesMax) != id {
            throw Problem([FieldError(field: "\(field).rawId", .mismatch("must be the same as id"))])
        }
        self.id = id
        self.field = field
        self.response = response
    }

    func bytes(_ name: String) throws(Problem) -> [UInt8] {
        try Self.decode(self.response[name], "\(self.field).response.\(name)", max: Self.bytesMax)
    }

    func optionalBytes(_ name: String) throws(Problem) -> [UInt8]? {
        guard let value = self.response[name], value != .null, value.asString?.isEmpty != true else { return nil }
        return try self.bytes(name)
    }

    private static func decode(_ value: JSONValue?, _ field: String, max: Int) throws(Problem) -> [UInt8] {
        guard let text = value?.asString, text.utf8.count <= 2 * max,
            let bytes = Base64.decode(text.utf8, .url, padded: text.utf8.last == UInt8(ascii: "=")),
            (1...max).contains(bytes.count)
        else { throw Problem([FieldError(field: field, .invalidFormat("must be 1 to \(max) bytes in base64url"))]) }
        return bytes
    }
}
