import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import Testing

@testable import Gateway

@Suite struct ScheduledFileTests {
    private func schedule(_ file: String, in world: FileWorld, by token: String) async throws -> RestReply {
        let time = world.node.service.now.advanced(byMilliseconds: 3_600_000)
        return try await world.node.send(
            .post, "/v1/scheduled",
            #"{"channel_id":"\#(world.channel)","text":"","file_ids":["\#(file)"],"send_at":"\#(CalendarTime(time).text)"}"#,
            token: token)
    }

    @Test func `a scheduled message tells of its files, which are for no other`() async throws {
        let world = try await FileWorld()
        let file = try await world.upload(Array("plan".utf8), "plan.txt").id
        let made = try await self.schedule(file, in: world, by: world.ada.access)
        #expect(made.status == 201, "\(made.text)")
        #expect(made.json["files"]?.asArray?.first?.asObject?["name"]?.asString == "plan.txt")
        let again = try await self.schedule(file, in: world, by: world.ada.access)
        #expect(again.status == 422 && again.text.contains("another scheduled message"), "\(again.text)")
    }

    @Test func `only one's own complete files can be scheduled`() async throws {
        let world = try await FileWorld()
        let pending = try await world.create(size: 3).id
        let file = try await world.upload(Array("plan".utf8)).id
        for (file, token) in [(pending, world.ada.access), (file, world.ben.access)] {
            let refused = try await self.schedule(file, in: world, by: token)
            let fields = refused.json["errors"]?.asArray?.compactMap { $0.asObject?["field"]?.asString }
            #expect(refused.status == 422 && fields == ["file_ids"], "\(refused.text)")
        }
    }
}
