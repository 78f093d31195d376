import ChatModel
import ClientProtocol
import ClusterModel
import Testing

@testable import Gateway

@Suite struct LargeRoomTests {
    @Test func `a thousand joins cost a reader who asks for summaries one frame`() async throws {
        try await SocketScene.run { scene in
            let anna = scene.service.addUser("anna")
            let channel = scene.service.addChannel("all", of: [anna])
            let client = try await SocketTestClient.open(port: scene.port)
            try await client.say(
                #"{"type":"auth","token":"\#(try await scene.token(anna))","summarize_members_above":0}"#)
            _ = try await client.read("ready")
            for number in 0..<1_000 { scene.service.join(scene.service.addUser("p\(number)"), channel) }
            scene.service.post("Welcome", in: channel, by: anna)

            var frames: [JSONObject] = []
            while frames.last?.string("type") != "message.created" {
                if let json = try await client.readFrame().json { frames.append(json) }
            }
            // A heartbeat may fall among the joins, and brings one more.
            let summaries = frames.dropLast()
            #expect(
                (1...3).contains(summaries.count) && summaries.allSatisfy { $0.string("type") == "members.changed" })
            #expect(summaries.last?.int("member_count") == 1_001 && summaries.last?.int("seq") == 1_001)
            await client.close()
        }
    }

    @Test func `a run is skipped at once only while the channel stays large and the count is not ahead`() {
        var summary = MemberSummary(threshold: 10, count: 15, at: 100)
        let skipped = [
            summary.skipRun(after: 99, change: 5), summary.skipRun(after: 100, change: -5),
            summary.skipRun(after: 100, change: -4),
        ]
        #expect(skipped == [false, false, true] && summary.count == 11 && summary.isOwed)
    }
}
