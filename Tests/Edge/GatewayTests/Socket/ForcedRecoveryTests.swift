import ChatModel
import ClusterModel
import JSON
import Synchronization
import Testing

@testable import Gateway

@Suite struct ForcedRecoveryTests {
    @Test func `an open socket takes back a join, a leave and a profile that were lost`() async throws {
        try await SocketScene.run { scene in
            let (anna, ben) = (scene.service.addUser("anna"), scene.service.addUser("ben"))
            let left = scene.service.addChannel("left", of: [ben, anna])
            let joined = scene.service.addChannel("joined", of: [ben])
            let survivor = scene.service.state.withLock { $0.channels }
            scene.service.remove(anna, from: left)
            scene.service.join(anna, joined)
            let (client, _) = try await scene.enter(anna)

            scene.service.state.withLock { $0.channels = survivor }
            // No channel is in this shard, so nothing is reset.
            await scene.server.resetChannels(of: [ShardID(9)])
            #expect(try await client.read("channel.left").string("channel_id") == joined.description)
            #expect(try await client.read("user.updated")["user"]?.asObject?.string("username") == "anna")
            _ = try await client.read("settings.updated")
            #expect(try await client.read("reconnect").int("delay_ms") == 0)
            #expect(try await client.read("channel.joined").string("channel_id") == left.description)
            scene.service.post("again", in: left, by: ben)
            #expect(try await client.read("message.created").string("channel_id") == left.description)
            await client.close()
        }
    }
}
