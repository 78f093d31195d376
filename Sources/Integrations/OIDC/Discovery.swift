import ClientProtocol
import JSON
import SignOn

/// What Roost uses of a provider's discovery document.
struct Discovery: Sendable {
    /// Exactly as tokens have it, which may differ from the settings in trailing slashes.
    let issuer: String
    let authorizationEndpoint: String
    let tokenEndpoint: String
    let keysURL: String
    let userinfoEndpoint: String?
    let clientAuthentications: [String]
    /// RFC 9207: the provider names itself in each authorization response.
    let sendsIssuer: Bool

    static func url(of issuer: String) -> String { Self.trimmed(issuer) + "/.well-known/openid-configuration" }

    static func trimmed(_ issuer: String) -> String {
        var text = issuer.utf8[...]
        while text.last == UInt8(ascii: "/") { text = text.dropLast() }
        return String(decoding: text, as: UTF8.self)
    }

    init(_ document: JSONObject, of configured: String) throws(SignOnError) {
        func endpoint(_ name: String) throws(SignOnError) -> String {
            guard let url = document[name]?.asString else {
                throw .unavailable("the discovery document has no \(name)")
            }
            guard ProtectedURL.isProtected(url) else {
                throw .unavailable("the discovery document's \(name) is not an https URL")
            }
            return url
        }
        guard let issuer = document["issuer"]?.asString else {
            throw .unavailable("the discovery document has no issuer")
        }
        guard !issuer.contains("{tenantid}") else {
            throw .unavailable(
                "the issuer is shared by all tenants; use your tenant's URL, with its id instead of 'common'")
        }
        guard Self.trimmed(issuer) == Self.trimmed(configured) else {
            throw .unavailable("the discovery document is for another issuer, \(SignOnError.quote(issuer))")
        }
        self.issuer = issuer
        self.authorizationEndpoint = try endpoint("authorization_endpoint")
        self.tokenEndpoint = try endpoint("token_endpoint")
        self.keysURL = try endpoint("jwks_uri")
        self.userinfoEndpoint = document["userinfo_endpoint"]?.asString == nil ? nil : try endpoint("userinfo_endpoint")
        self.clientAuthentications =
            document["token_endpoint_auth_methods_supported"]?.asArray?.compactMap(\.asString) ?? []
        self.sendsIssuer = document["authorization_response_iss_parameter_supported"]?.asBool ?? false
    }
}
