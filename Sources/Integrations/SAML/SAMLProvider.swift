import ClusterModel
import Foundation
import SignOn

/// SAML 2.0 sign-on that starts at Roost: the request goes out by redirect, and the response comes back by POST.
package struct SAMLProvider: RedirectProvider, MetadataProvider {
    /// How long a key stays trusted after the provider has withdrawn it.
    private static let keyLifetime = Duration.seconds(300)
    /// How often a signature with an unknown key may cause a fetch.
    private static let refetchInterval = Duration.seconds(10)

    /// Entra ID sends this attribute instead of the groups for somebody who is in more than 150.
    private static let entraGroupsLink = "http://schemas.microsoft.com/claims/groups.link"
    private static let entraRoles = "http://schemas.microsoft.com/ws/2008/06/identity/claims/role"

    package let settings: ProviderSettings
    private let reader: XMLReader
    private let program: XMLSecProgram
    private let source: MetadataSource
    private let environment: ProviderEnvironment

    /// - Throws: if xmlsec1 or libxml2 is not installed.
    package init(
        _ settings: ProviderSettings, _ connection: SAMLSettings, environment: ProviderEnvironment
    ) throws(SignOnError) {
        guard let program = XMLSecProgram.shared else {
            throw .unavailable("SAML needs the program xmlsec1 on the PATH; install the package xmlsec1")
        }
        guard let reader = XMLReader.shared else {
            throw .unavailable("SAML needs the library libxml2; install the package libxml2")
        }
        self.settings = settings
        self.reader = reader
        self.program = program
        self.source = MetadataSource(connection.metadata, reader: reader, environment: environment)
        self.environment = environment
    }

    package func probe() async throws(SignOnError) -> String {
        _ = try await self.program.version()
        let metadata = try await self.source.fetch()
        let expiry = metadata.certificatesExpireAt
        let state = expiry < Date(self.environment.now()) ? "expired at" : "is valid until"
        // Keycloak always asks for signed requests, whatever it demands of a client, so this is no failure.
        let note = metadata.wantsSignedRequests ? "; it must accept unsigned requests from Roost" : ""
        return "The metadata describes \(quoted(metadata.entityID)), whose signing certificate \(state) "
            + "\(expiry.formatted(.iso8601))\(note)."
    }

    package func metadata(at urls: ProviderURLs) -> String { ServiceProvider(urls).metadata }

    /// Fetches the metadata, so that a provider that is down gives Roost's error and not the browser's.
    package func authorizationURL(for flow: SignOnFlow) async throws(SignOnError) -> String {
        let metadata = try await self.source.fetch()
        return try ServiceProvider(flow.urls).requestURL(
            to: metadata.signOnURL, id: flow.nonce, relayState: flow.state, now: Date(self.environment.now()))
    }

    package func identity(
        from form: [String: String], in flow: SignOnFlow
    ) async throws(SignOnError) -> VerifiedIdentity {
        guard let text = form["SAMLResponse"] else { throw .invalid("the form has no SAMLResponse") }
        let response = try SAMLResponse(base64: text, reader: self.reader)
        let metadata = try await self.source.cached(for: Self.keyLifetime)
        let expected = Assertion.Expectation(
            issuer: metadata.entityID, serviceProvider: ServiceProvider(flow.urls), requestID: flow.nonce,
            now: Date(self.environment.now()))
        try response.checkEnvelope(expecting: expected)
        let signed = try await self.signedElement(of: response, certificates: metadata.certificates)
        return try self.identity(of: SAMLResponse.assertion(in: signed, expecting: expected))
    }

    private func signedElement(of response: SAMLResponse, certificates: [[UInt8]]) async throws(SignOnError)
        -> XMLElement
    {
        let verifier = SignatureVerifier(program: self.program, reader: self.reader)
        if let signed = try await verifier.signedElement(
            of: response.root, source: response.source, certificates: certificates)
        {
            return signed
        }
        let added = try await self.source.cached(for: Self.refetchInterval).certificates.filter {
            !certificates.contains($0)
        }
        guard
            let signed = try await verifier.signedElement(
                of: response.root, source: response.source, certificates: added)
        else {
            throw .invalid("the signature does not verify with any certificate in the provider's metadata")
        }
        return signed
    }

    private func identity(of assertion: Assertion) throws(SignOnError) -> VerifiedIdentity {
        let nameID = assertion.isTransient ? nil : assertion.nameID
        var attributes = assertion.attributes
        // The NameID can be named in `claims` like an attribute. No attribute may pose as it.
        attributes["NameID"] = nameID.map { [$0] }
        let idClaim = self.settings.claims.id ?? "NameID"
        if idClaim == "NameID", assertion.isTransient {
            throw .refused(
                "the NameID is transient, so it changes at each sign-in; set claims.id to an attribute with a lasting id, "
                    + "or have the provider send a persistent NameID")
        }
        let ids = Set(attributes[idClaim] ?? [])
        guard ids.count <= 1 else { throw .refused("the id attribute \(quoted(idClaim)) has several values") }
        let claims = Claims(attributes: attributes)
        let groups = self.settings.claims.groups
        // The attribute can be renamed at the provider. Application roles are never replaced by the link.
        let areGroupsElsewhere = claims.has(Self.entraGroupsLink) && !claims.has(groups) && groups != Self.entraRoles
        if areGroupsElsewhere, self.settings.requiredClaims[groups] != nil {
            throw .refused("the provider did not deliver the attribute \(quoted(groups)): it is too long")
        }
        var identity = try self.settings.identity(from: claims, subject: ids.first.map { Array($0.utf8) })
        if areGroupsElsewhere { identity.areGroupsDelivered = false }
        identity.sessionEndsAt = assertion.sessionEnd.map {
            Timestamp(milliseconds: Int64($0.timeIntervalSince1970 * 1_000))
        }
        // Google and Okta send only an address as the NameID until attributes are configured.
        if identity.username == nil, let nameID, nameID.contains("@") { identity.username = nameID }
        self.settings.completeProfile(of: &identity, from: claims)
        return identity
    }
}
