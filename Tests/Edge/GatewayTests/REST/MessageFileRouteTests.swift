import ChatMachine
import ChatModel
import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import Testing

@testable import Gateway

/// Messages that carry files, once those are uploaded.
@Suite struct MessageFileRouteTests {
    @Test func `a message takes the ids of complete files and shows what they are`() async throws {
        let node = RestNode()
        let ada = try await node.register("ada")
        let channel = try await node.createChannel("lobby", token: ada.access)
        let home = try #require(ChannelID(channel))
        let shard = node.service.shard(of: home)
        let file = FileID(high: 5, low: 1 << 16 | UInt64(shard.rawValue))
        let by = Principal(user: try #require(UserID(ada.id)), role: .member, session: SessionID(high: 0, low: 0))
        func post(_ fields: String, to path: String = "/v1/messages") async throws -> RestReply {
            try await node.send(
                .post, path, #"{"channel_id":"\#(channel)","file_ids":["\#(file)"]\#(fields)}"#, token: ada.access)
        }
        func refused(_ reply: RestReply) -> [JSONValue] {
            (reply.json["errors"]?.asArray ?? []).compactMap { $0.asObject?["field"] }
        }
        #expect(refused(try await post("")) == [.string("file_ids")])

        let record = FileRecord(
            id: file, home: .channel(home), uploader: by.user, createdAt: .zero, name: "empty.txt",
            contentType: "text/plain", size: 0)
        node.service.apply(CreateFile(record, by: by))
        node.service.apply(CompleteFile(file, contentType: "text/plain", by: by))
        let posted = try await post("")
        #expect(posted.status == 202 && posted.json["text"] == .string(""))
        let shown = posted.json["files"]?.asArray?.first?.asObject
        #expect(shown?["id"] == .string("\(file)") && shown?["name"] == .string("empty.txt"))
        let id = try #require(posted.json["id"]?.asString)
        let read = try await node.send(.get, "/v1/messages/\(id)", token: ada.access)
        #expect(read.json["files"] == posted.json["files"])
        #expect(try await post("").status == 422)
    }
}
