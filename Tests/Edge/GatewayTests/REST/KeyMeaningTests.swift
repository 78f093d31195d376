import ClientProtocol
import HTTPTypes
import JSON
import RouteKit
import Testing

@testable import Gateway

/// Which requests are one to an `Idempotency-Key`.
@Suite struct KeyMeaningTests {
    typealias World = KeyedPostTests.World

    /// A new invite, with a key.
    private func invite(_ body: String, _ key: String, in world: World) async throws -> RestReply {
        try await world.there.send(
            .post, "/v1/admin/invites", body, token: world.ada.access, headers: [.idempotencyKey: key])
    }

    private func upgrade(_ world: World) async throws {
        let reply = try await world.here.send(.post, "/v1/cluster/upgrade/finalize", token: world.ada.access)
        try #require((200..<300).contains(reply.status), "\(reply.text)")
    }

    @Test func `the same JSON in another spelling is a repetition`() async throws {
        let world = try await World()
        try await self.upgrade(world)
        let first = try await self.invite(#"{"max_uses":2,"expires_in":60,"role":"guest"}"#, "k", in: world)
        #expect(first.status == 201, "\(first.text)")
        for again in [
            #"{"role":"guest","expires_in":60,"max_uses":2}"#,
            " {\n\"max_uses\" : 2.0, \"expires_in\":6e1, \"role\":\"guest\"}",
            #"{"max_uses":2,"expires_in":60,"\u0072ole":"gu\u0065st"}"#,
        ] {
            let reply = try await self.invite(again, "k", in: world)
            #expect(reply.status == 201 && reply.json == first.json, "\(again): \(reply.text)")
        }
        for other in [#"{"max_uses":3,"expires_in":60,"role":"guest"}"#, #"{"max_uses":2,"expires_in":60}"#, "{}", "{"]
        {
            let reply = try await self.invite(other, "k", in: world)
            #expect(reply.status == 422 && reply.json["code"] == .string("idempotency_key_reused"), "\(reply.text)")
            #expect(reply.json["errors"]?.asArray?.first?.asObject?["field"] == .string("Idempotency-Key"))
        }
    }

    @Test func `what nodes of the first version have kept is found after the upgrade`() async throws {
        let world = try await World()
        let body = #"{"max_uses":2,"expires_in":60}"#
        let turned = #"{"expires_in":60,"max_uses":2}"#
        let first = try await self.invite(body, "k", in: world)
        #expect(try await self.invite(turned, "k", in: world).status == 422)
        try await self.upgrade(world)
        let again = try await self.invite(body, "k", in: world)
        #expect(first.status == 201 && again.status == 201 && again.json == first.json)
        #expect(try await self.invite(turned, "k", in: world).status == 422)
    }
}
