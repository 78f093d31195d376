import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import Testing
import UseCases

@testable import Gateway
@testable import RouteKit

/// A reactivation brings back no session, however far the deactivation has got.
@Suite struct ReactivationTests {
    private struct Scene {
        let node: RestNode
        let ada: (access: String, refresh: String, id: String)
        let bob: (access: String, refresh: String, id: String)
        let bobID: UserID

        init(_ version: FeatureVersion = .sixth) async throws {
            let node = RestNode()
            let id = NodeID(high: 7, low: 1)
            let address = PeerAddress(host: "127.0.0.1", port: 7400)
            let versions = try #require(FeatureRange(.first, .sixth))
            node.service.apply(
                RegisterNode(
                    NodeRecord(
                        id: id, name: "n", address: address, clientAddress: "", state: .joining, boot: BootCounter(1))))
            node.service.apply(
                StartNode(
                    NodeStart(
                        node: id, boot: BootCounter(1), nonce: 9, address: address, clientAddress: "",
                        versions: versions)))
            node.service.apply(ActivateNodes([id]))
            let ada = try await node.register("ada")
            let bob = try await node.register("bob")
            node.service.apply(SetActiveVersion(version))
            node.service.settle()
            try #require(node.service.directory.registry.activeVersion == version)
            self.bobID = try #require(UserID(bob.id))
            self.node = node
            self.ada = ada
            self.bob = bob
        }

        func administer(_ action: String) async throws -> RestReply {
            try await self.node.send(.post, "/v1/admin/users/\(self.bob.id)/\(action)", token: self.ada.access)
        }

        func statusOfOldToken() async throws -> Int {
            try await self.node.send(.get, "/v1/users/me", token: self.bob.access).status
        }

        func signIn() async throws -> RestReply {
            try await self.node.send(.post, "/auth/login", #"{"username":"bob","password":"correct horse"}"#)
        }

        func expectReturnWithoutOldSession() async throws {
            self.node.service.holdOutbox(of: nil)
            self.node.service.settle()
            #expect(try await self.administer("reactivate").status == 204)
            #expect(try await self.statusOfOldToken() == 401)
            #expect(try await self.signIn().status == 200)
        }
    }

    @Test func `it waits until the user's shard has the deactivation`() async throws {
        let scene = try await Scene()
        scene.node.service.holdOutbox(of: .directory)
        #expect(try await scene.administer("deactivate").status == 204)
        #expect(try await scene.administer("reactivate").code == "unavailable")
        #expect(try await scene.statusOfOldToken() == 401)
        let body = #"{"refresh_token":"\#(scene.bob.refresh)"}"#
        #expect(try await scene.node.send(.post, "/auth/refresh", body).code == "invalid_refresh_token")
        try await scene.expectReturnWithoutOldSession()
    }

    @Test(arguments: [FeatureVersion.fifth, FeatureVersion.sixth])
    func `it waits until the directory has the revocations`(version: FeatureVersion) async throws {
        let scene = try await Scene(version)
        scene.node.service.holdOutbox(of: .user(scene.bobID))
        #expect(try await scene.administer("deactivate").status == 204)
        #expect(try await scene.administer("reactivate").status == 503)
        #expect(try await scene.statusOfOldToken() == 401)
        try await scene.expectReturnWithoutOldSession()
    }

    @Test func `a provisioning service waits too`() async throws {
        let scene = try await Scene()
        let service: MachineService = scene.node.service
        let actions = ChatActions(service, now: { service.now })
        service.holdOutbox(of: .user(scene.bobID))
        try await actions.setManagedStanding(of: scene.bobID, role: nil, isDeactivated: true, source: .scim)
        await #expect(throws: Problem.self) {
            try await actions.setManagedStanding(of: scene.bobID, role: nil, isDeactivated: false, source: .scim)
        }
        #expect(try await scene.statusOfOldToken() == 401)
    }

    @Test func `it succeeds only when the person can sign in`() async throws {
        let scene = try await Scene()
        #expect(try await scene.administer("deactivate").status == 204)
        scene.node.service.holdOutbox(of: .directory)
        #expect(try await scene.administer("reactivate").code == "outcome_unknown")
        try await scene.expectReturnWithoutOldSession()
    }
}
