import ChatModel
import ClusterModel
import Crypto
import Foundation
import JSON
import JWTKit

/// Sends to the operator's own Android app through Firebase Cloud Messaging (HTTP v1).
struct FCM: Sendable {
    /// Leaves room for the device token and the envelope in 3,000 bytes.
    private static let payloadBytesMax = 2600

    private struct Claims: JWTPayload {
        let iss: String
        let scope: String
        let aud: String
        let iat: Int64
        let exp: Int64

        func verify(using algorithm: some JWTAlgorithm) {}
    }

    private let url: String
    private let connection: ProviderConnection
    private let token: ProviderToken

    init(_ settings: FCMSettings, connection: ProviderConnection, now: @escaping @Sendable () -> Timestamp) {
        self.url = "\(settings.url)/v1/projects/\(settings.project)/messages:send"
        self.connection = connection
        self.token = ProviderToken(discardInterval: .seconds(1)) { () throws(ProviderConnection.Failure) in
            try await Self.accessToken(settings, connection, now: now().milliseconds / 1000)
        }
    }

    func send(_ payload: PushPayload, to address: PushAddress) async -> PushOutcome {
        let token: String
        let response: ProviderConnection.Response
        do {
            token = try await self.token.value()
            response = try await self.connection.post(
                Self.body(payload, to: address.target), to: self.url,
                headers: [("authorization", "Bearer \(token)"), ("content-type", "application/json")], service: "FCM")
        } catch {
            return .unavailable(error.sentence)
        }
        if 200..<300 ~= response.status { return .sent }
        let error = response.json["error"]?.asObject
        let code = error?["details"]?.asArray?.lazy.compactMap { $0.asObject?["errorCode"]?.asString }.first
        let reason = code ?? error?["status"]?.asString
        // A 404 without this code means a wrong project or URL, and must not remove every device.
        if reason == "UNREGISTERED" {
            return .gone(PushOutcome.sentence("FCM", status: response.status, reason: reason))
        }
        if response.status == 401 { await self.token.discard(token) }
        return .failure(
            "FCM", status: response.status, reason: reason, retryAfterSeconds: response.retryAfterSeconds,
            isCredentialError: [401, 403, 404].contains(response.status) && reason != "SENDER_ID_MISMATCH")
    }

    /// Fetches an access token. Returns why that failed.
    func probe() async -> String? {
        do {
            _ = try await self.token.value()
            return nil
        } catch {
            return error.sentence
        }
    }

    static func body(_ payload: PushPayload, to token: String) -> [UInt8] {
        JSONWriter.object { writer in
            writer.key("message")
            writer.beginObject()
            writer.field("token", token)
            writer.key("data")
            writer.value(json: payload.json(bytesMax: Self.payloadBytesMax, stringsOnly: true))
            writer.key("android")
            writer.beginObject()
            writer.field("priority", "HIGH")
            writer.field("ttl", "\(PushSender.timeToLiveSeconds)s")
            writer.endObject()
            writer.endObject()
        }
    }

    /// The JWT bearer grant of RFC 7523.
    private static func accessToken(
        _ settings: FCMSettings, _ connection: ProviderConnection, now: Int64
    ) async throws(ProviderConnection.Failure) -> (token: String, use: Duration) {
        let claims = Claims(
            iss: settings.account, scope: "https://www.googleapis.com/auth/firebase.messaging", aud: settings.tokenURL,
            iat: now, exp: now + 3600)
        let id = settings.keyID.map(JWKIdentifier.init(string:))
        let keys = await JWTKeyCollection().add(rsa: settings.key, digestAlgorithm: .sha256, kid: id)
        guard let assertion = try? await keys.sign(claims, kid: id) else {
            throw ProviderConnection.Failure(sentence: "The FCM token request could not be signed.")
        }
        let service = "FCM's token service"
        let form = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=\(assertion)"
        let response = try await connection.post(
            Array(form.utf8), to: settings.tokenURL, headers: [("content-type", "application/x-www-form-urlencoded")],
            service: service)
        guard response.status == 200, let token = response.json["access_token"]?.asString else {
            let reason = response.json["error"]?.asString
            throw ProviderConnection.Failure(
                sentence: PushOutcome.sentence(service, status: response.status, reason: reason))
        }
        let life = min(max(response.json["expires_in"]?.asInteger ?? 3600, 0), 86_400)
        return (token, .seconds(life * 3 / 4))
    }
}
