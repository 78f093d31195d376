import ChatModel
import ChatService
import ClusterModel
import JSON
import Synchronization
import Testing

@testable import Gateway

@Suite struct LostNoticeTests {
    @Test func `a gap sends away the sockets of the shard's users and channels, and no others`() async throws {
        try await SocketScene.run { scene in
            let (anna, ben) = (scene.service.addUser("anna"), scene.service.addUser("ben"))
            let cleo = scene.service.addUser("cleo")
            let general = scene.service.addChannel("general", of: [ben])
            let (ofUser, _) = try await scene.enter(anna)
            let (ofChannel, _) = try await scene.enter(ben)
            let (bystander, _) = try await scene.enter(cleo)
            let sink = scene.service.state.withLock { $0.sink }
            sink?.receive(gap: NoticeGap(users: [anna], channelShard: scene.service.shard(of: general)))
            for client in [ofUser, ofChannel] {
                #expect(try await client.read("reconnect").int("delay_ms") == 0)
                #expect(try await client.readClose() == 1013)
                await client.close()
            }
            try await bystander.say(#"{"type":"ping","ref":1}"#)
            #expect(try await bystander.readFrame().type == "pong")
            await bystander.close()
        }
    }

    @Test func `a socket joins a channel whose shard responds only later`() async throws {
        try await SocketScene.run { scene in
            let (anna, ben) = (scene.service.addUser("anna"), scene.service.addUser("ben"))
            let secret = scene.service.addChannel("secret", of: [ben], type: .private)
            let (client, _) = try await scene.enter(anna)
            scene.service.state.withLock { $0.isUnavailable = true }
            scene.service.join(anna, secret)
            scene.service.post("hi", in: secret, by: ben)
            // Its read is queued after the one for the join.
            try await client.say(#"{"type":"fetch","ref":1,"channel_id":"\#(secret)","after":0}"#)
            #expect(try await client.read("error").string("code") == "unavailable")
            scene.service.state.withLock { $0.isUnavailable = false }
            #expect(try await client.read("channel.joined").string("channel_id") == secret.description)
            #expect(try await client.read("message.created").int("seq") == 3)
            await client.close()
        }
    }
}
