import ChatService
import Testing

@testable import OutboundHTTP

/// The expected values were computed by the Python package `standardwebhooks`.
struct HookSignatureTests {
    private static let secrets = [
        "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX", "whsec_ZGVmZ2hpamtsbW5vcHFyc3R1dnd4eXp7",
    ]

    private func headers(_ secrets: [String]) throws -> [String: String] {
        let body = Array(#"{"type":"message.posted","text":"Grüße"}"#.utf8)
        let post = OutgoingPost(id: "evt_01J8Z3", url: "https://example.com/", secrets: secrets, body: body)
        return Dictionary(
            uniqueKeysWithValues: try HookSignature(secrets: post.secrets).headers(of: post, at: 1_767_225_600))
    }

    @Test func `a post is signed as Standard Webhooks say, and as GitHub does`() throws {
        #expect(
            try self.headers([Self.secrets[0]]) == [
                "webhook-id": "evt_01J8Z3", "webhook-timestamp": "1767225600",
                "webhook-signature": "v1,9gKWeB0qSS1SF24WY/W1FuHbRnjZVN06syHL36rKffc=",
                "X-Hub-Signature-256": "sha256=fa6824e28025ac53456f4f891b99b864fc22a5160f0562a3e7f5323cb609df27",
            ])
    }

    @Test func `during a rotation a post has a signature by each secret`() throws {
        let headers = try self.headers(Self.secrets)
        #expect(
            headers["webhook-signature"] == "v1,9gKWeB0qSS1SF24WY/W1FuHbRnjZVN06syHL36rKffc="
                + " v1,yebYonTwr5vJV7hdQfOz2OFG7elRgXv6RMBl2tr9lp0=")
        #expect(
            headers["X-Hub-Signature-256"]
                == "sha256=fa6824e28025ac53456f4f891b99b864fc22a5160f0562a3e7f5323cb609df27")
    }

    @Test(arguments: [[], [""], ["whsec_"], ["whsec_***"], ["AAECAwQF"], ["whsec_AAEC", "secret"]])
    func `nothing is signed with what is no secret`(secrets: [String]) {
        #expect(throws: HookFailure.malformedSecret) { try self.headers(secrets) }
    }
}
