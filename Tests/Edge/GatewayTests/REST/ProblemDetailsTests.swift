import ChatMachine
import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import Testing

@testable import Gateway
@testable import RouteKit

@Suite struct ProblemDetailsTests {
    @Test func `every authenticated route that can answer 404 names what it looks up`() {
        let unnamed = RestNode().routes.map(\.operation).filter { operation in
            operation.access != .open && operation.refusals.contains(.notFound)
                && operation.doc.details.subject == nil
        }
        // These look nothing up. Their 404 says that OAuth is off.
        let ofOAuth = [
            "checkAuthorization", "decideAuthorization", "listOwnGrants", "listGrants", "listOAuthClients",
            "addOAuthClient",
        ]
        #expect(unnamed.map(\.doc.operation) == ofOAuth)
    }

    @Test func `a hidden channel and a missing channel get the same detail`() async throws {
        let node = RestNode()
        let ada = try await node.register("ada")
        let bob = try await node.register("bob")
        let hidden = try await node.createChannel("secret", type: "private", token: ada.access)
        for channel in [hidden, "no-such-id"] {
            let reply = try await node.send(.get, "/v1/channels/\(channel)/pins", token: bob.access)
            #expect(reply.status == 404)
            #expect(reply.json["detail"]?.asString == "The channel does not exist, or you do not have access to it.")
        }
    }

    @Test func `a forbidden request says who is allowed`() async throws {
        let node = RestNode()
        let ada = try await node.register("ada")
        let bob = try await node.register("bob")
        let channel = try await node.createChannel("general", token: ada.access)
        let archive = try await node.send(.post, "/v1/channels/\(channel)/archive", token: bob.access)
        #expect(archive.status == 403 && archive.text.contains("owners and moderators can archive"), "\(archive.text)")
        let audit = try await node.send(.get, "/v1/admin/audit", token: bob.access)
        #expect(audit.status == 403 && audit.json["detail"]?.asString == "Only administrators can do this.")
    }

    @Test func `a reached limit is stated with its number`() async throws {
        let node = RestNode()
        let ada = try await node.register("ada")
        let channel = try await node.createChannel("general", token: ada.access)
        let time = CalendarTime(node.service.now.advanced(byMilliseconds: 3_600_000)).text
        let body = #"{"channel_id":"\#(channel)","text":"later","send_at":"\#(time)"}"#
        for _ in 0..<CountLimits.scheduledPerUser {
            try #require(await node.send(.post, "/v1/scheduled", body, token: ada.access).status == 201)
        }
        let refused = try await node.send(.post, "/v1/scheduled", body, token: ada.access)
        #expect(refused.code == "quota")
        #expect(refused.json["detail"]?.asString == "You can have at most 20 scheduled messages. Cancel one first.")
    }
}
