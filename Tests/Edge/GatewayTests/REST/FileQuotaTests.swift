import ChatModel
import ClientProtocol
import ClusterModel
import FilesAPI
import HTTPTypes
import JSON
import Testing

@testable import Gateway

@Suite struct FileQuotaTests {
    /// A person's picture is in another shard than the files of the channel.
    private func avatar(_ size: Int, of token: String, in world: FileWorld) async throws -> RestReply {
        try await world.node.send(
            .post, "/v1/files", #"{"name":"a.png","size":\#(size),"purpose":"avatar"}"#, token: token)
    }

    @Test func `a person's files of all shards count together`() async throws {
        let world = try await FileWorld { $0.files.userQuota = 1_000 }
        _ = try await world.create(size: 600)
        #expect(try await self.avatar(300, of: world.ada.access, in: world).status == 201)
        let refused = try await self.avatar(101, of: world.ada.access, in: world)
        #expect(refused.status == 403 && refused.code == "quota")
        let detail = refused.json["detail"]?.asString ?? ""
        for part in ["900 of the 1000 bytes", "has 101", "Delete files"] { #expect(detail.contains(part), "\(detail)") }
        #expect(try await self.avatar(101, of: world.ben.access, in: world).status == 201)
        #expect(try await self.avatar(100, of: world.ada.access, in: world).status == 201)
        #expect(try await world.announce(size: 0).status == 201)
    }

    @Test func `the files of everybody count for the workspace`() async throws {
        let world = try await FileWorld { $0.files.workspaceQuota = 1_000 }
        let upload = try await world.create(size: 600)
        #expect(try await self.avatar(400, of: world.ben.access, in: world).status == 201)
        let refused = try await self.avatar(1, of: world.ben.access, in: world)
        #expect(refused.status == 403 && refused.code == "quota")
        #expect(refused.text.contains("All files in this workspace use 1000 of the 1000 bytes"))
        let removed = try await world.node.send(.delete, "/v1/files/\(upload.id)", token: world.ada.access)
        #expect(removed.status == 204)
        #expect(try await self.avatar(600, of: world.ben.access, in: world).status == 201)
    }

    @Test func `a repeated request finds its file when there is no room left`() async throws {
        let world = try await FileWorld { $0.files.userQuota = 1_000 }
        let name = try #require(HTTPField.Name("Idempotency-Key"))
        let body = #"{"name":"a.txt","size":900,"channel_id":"\#(world.channel)"}"#
        var ids: [String?] = []
        for _ in 0..<2 {
            let reply = try await world.node.send(
                .post, "/v1/files", body, token: world.ada.access, headers: [name: "one"])
            ids.append(reply.json["file"]?.asObject?["id"]?.asString)
        }
        #expect(ids[0] != nil && ids[0] == ids[1])
    }

    @Test func `people see their own use, and administrators that of all`() async throws {
        let world = try await FileWorld {
            $0.files.userQuota = 1_000
            $0.files.workspaceQuota = 5_000
        }
        _ = try await world.create(size: 600)
        _ = try await self.avatar(50, of: world.ben.access, in: world)
        let ben = try await world.node.send(.get, "/v1/files/usage", token: world.ben.access)
        #expect(ben.text == #"{"used":50,"quota":1000,"workspace":null}"#)
        // Who founds the workspace administrates it.
        let ada = try await world.node.send(.get, "/v1/files/usage", token: world.ada.access)
        #expect(ada.text == #"{"used":600,"quota":1000,"workspace":{"used":650,"quota":5000}}"#)
    }
}
