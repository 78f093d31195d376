import ChatModel
import ClientProtocol
import HTTPTypes
import JSON
import Testing

@testable import AppsAPI
@testable import Gateway
@testable import RouteKit

@Suite struct RestHookTests {
    private func hook(on node: RestNode) async throws -> String {
        let ada = try await node.register("ada")
        let channel = try await node.createChannel("builds", token: ada.access)
        let made = try await node.send(
            .post, "/v1/webhooks/incoming", #"{"channel_id":"\#(channel)","name":"ci"}"#, token: ada.access)
        try #require(made.status == 201, "\(made.text)")
        let token = try #require(made.json["token"]?.asString)
        return "\(HookEntrance.path)/\(token)"
    }

    @Test func `a hook that posts too often is told when to go on`() async throws {
        let node = RestNode(rateLimits: true)
        let path = try await self.hook(on: node)
        var reply = try await node.send(.post, path, #"{"text":"a"}"#)
        #expect(reply.status == 200 && reply.text == "ok")
        for _ in 0..<(2 * HookEntrance.policy.capacity) where reply.status == 200 {
            reply = try await node.send(.post, path, #"{"text":"a"}"#)
        }
        #expect(reply.status == 429 && reply.text == "rate_limited")
        #expect(reply.headers[.retryAfter].flatMap { Int($0) } ?? 0 > 0)
    }

    @Test(arguments: ["x", String(repeating: "0", count: 52), String(repeating: "z", count: 52)])
    func `an address that is none has no service`(token: String) async throws {
        let reply = try await RestNode().send(.post, "\(HookEntrance.path)/\(token)", #"{"text":"a"}"#)
        #expect(reply.status == 404 && reply.text == "no_service")
    }

    @Test func `tokens and ids read back as they are written`() throws {
        let place = HookPlace(.init(high: 1, low: 2), .init(high: 3, low: 4))
        #expect(HookPlace(place.description) == place && place.description.utf8.count <= 64)
        let token = HookToken(place.channel, HookSecret(high: .max, low: 7))
        #expect(HookToken(token.description) == token)
        #expect(HookToken(token.description.uppercased()) == nil && HookToken(place.description) == nil)
    }
}
