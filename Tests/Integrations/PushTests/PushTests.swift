import ChatModel
import ClusterModel
import Crypto
import Deliveries
import Foundation
import JSON
import Testing

@testable import Push

@Suite struct WebPushEncryptionTests {
    private func bytes(_ text: String) throws -> [UInt8] { try #require(Base64.decode(text.utf8, .url)) }

    @Test func `the example in appendix A of RFC 8291 is reproduced`() throws {
        let body = try WebPushEncryption.encrypt(
            Array("When I grow up, I want to be a watermelon".utf8),
            publicKey: self.bytes(
                "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"),
            authSecret: self.bytes("BTBZMqHH6r4Tts7J_aSIgg"),
            sender: .init(rawRepresentation: self.bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw")),
            salt: self.bytes("DGv6ra1nlYgDCS1FRnbzlw"))
        let header = try self.bytes(
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8"
        )
        let record = try self.bytes("8pfeW0KbunFT06SuDKoJH9Ql87S1QUrdirN6GcG7sFz1y1sqLgVi1VhjVkHsUoEsbI_0LpXMuGvnzQ")
        #expect(body == header + record)
    }
}

@Suite struct PushPayloadTests {
    private func payload(title: String, body: String) -> PushPayload {
        PushPayload(
            id: "ntf_1", type: "mention", unread: 1000, url: "/#/inbox", text: .init(title: title, body: body),
            fallback: "New message")
    }

    @Test(arguments: ["a", "\u{1}", "\"", "🇯🇵", "e\u{301}"], [false, true])
    func `a long title and body are cut to whole characters`(piece: String, stringsOnly: Bool) throws {
        let text = String(repeating: piece, count: 4000)
        let bytes = self.payload(title: text, body: text).json(bytesMax: 3000, stringsOnly: stringsOnly)
        // The form without nulls is shorter.
        #expect(((stringsOnly ? 2930 : 2980)...3000).contains(bytes.count))
        for field in ["title", "body"] {
            let shown = try #require(try JSONValue(parsing: bytes).asObject?[field]?.asString)
            #expect(shown.last == "…" && shown.dropLast().allSatisfy { String($0) == piece })
        }
    }

    @Test func `one character that is larger than the payload is left out`() {
        let tower = "a" + String(repeating: "\u{301}", count: 8000)
        #expect(self.payload(title: "Ada", body: tower).fitted(into: 3000).text?.body == "…")
    }

    @Test func `FCM gets no nulls and no numbers`() throws {
        let bytes = self.payload(title: "Ada", body: "Hi").json(bytesMax: 3000, stringsOnly: true)
        let members = try #require(try JSONValue(parsing: bytes).asObject).members
        #expect(members.count == 6 && members.allSatisfy { $0.value.asString != nil })
    }
}

@Suite struct PushBackoffTests {
    private func time(_ seconds: Int64) -> Timestamp { Timestamp(milliseconds: seconds * 1000) }

    @Test func `the schedule is followed to its end`() throws {
        let retries = try #require(RetrySchedule("10,60"))
        var backoff = PushBackoff()
        for (now, next, isRetried) in [(100, 110, true), (110, 170, true), (170, 170, false)] as [(Int64, Int64, Bool)]
        {
            let result = backoff.fail(at: self.time(now), retryAfterSeconds: nil, newest: 1, retries)
            #expect(result == isRetried && backoff.nextAttempt(newest: 1) == self.time(next))
        }
    }

    @Test func `a new notification shortens a pause and uses up no attempt`() throws {
        let retries = try #require(RetrySchedule("10,600"))
        var backoff = PushBackoff()
        for now: Int64 in [100, 110] {
            _ = backoff.fail(at: self.time(now), retryAfterSeconds: nil, newest: 1, retries)
        }
        #expect(backoff.nextAttempt(newest: 2) == self.time(120))
        let isRetried = backoff.fail(at: self.time(120), retryAfterSeconds: nil, newest: 2, retries)
        #expect(isRetried && backoff.nextAttempt(newest: 2) == self.time(710))
    }

    @Test func `Retry-After holds back new notifications too, for at most an hour`() {
        var backoff = PushBackoff()
        _ = backoff.fail(at: self.time(100), retryAfterSeconds: .max, newest: 1, .standard)
        #expect(backoff.nextAttempt(newest: 2) == self.time(3700))
    }

    @Test func `the standard schedule covers a day`() { #expect(RetrySchedule.standard.seconds.reduce(0, +) >= 86_400) }
}

@Suite struct PushContactTests {
    @Test func `the option comes first, then an HTTPS URL, then the sender of mails`() {
        var settings = PushSettings()
        settings.mailContact = "mailto:roost@example.org"
        #expect(PushContact.resolve(settings, publicURL: "http://example.org") == "mailto:roost@example.org")
        #expect(PushContact.resolve(settings, publicURL: "https://example.org") == "https://example.org")
        settings.contact = "mailto:ops@example.org"
        #expect(PushContact.resolve(settings, publicURL: "https://example.org") == "mailto:ops@example.org")
    }

    @Test(arguments: ["mailto:a@localhost", "mailto:a@roost.invalid", "https://localhost:8443", "https://chat"])
    func `a contact that Apple refuses gets a warning`(contact: String) {
        #expect(PushContact.warning(about: contact) != nil)
        #expect(PushContact.warning(about: "mailto:a@example.org") == nil)
    }
}
