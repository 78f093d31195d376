import ChatMachine
import ChatModel
import ClusterModel
import HTTPTypes
import JSON
import Testing

@testable import Gateway

/// `#name` in a message.
@Suite struct RestChannelNameTests {
    private static func references(_ message: JSONObject) -> [JSONValue?] {
        message["parsed"]?.asObject?["entities"]?.asArray?.map { $0.asObject?["channel_id"] } ?? []
    }

    @Test func `a name leads to its channel, also after a renaming`() async throws {
        let node = RestNode()
        node.service.apply(SetActiveVersion(.third))
        let ada = try await node.register("ada")
        let general = try await node.createChannel("general", token: ada.access)
        let plans = try await node.createChannel("Große-Pläne", token: ada.access)
        let text = "#große-pläne, not #nothing or #große-pläne"
        let posted = try await node.send(
            .post, "/v1/messages", #"{"channel_id":"\#(general)","text":"\#(text)"}"#, token: ada.access)
        #expect(posted.status == 202 && posted.json["text"] == .string(text) && posted.json["not_in_channel"] == nil)
        #expect(Self.references(posted.json) == [.string(plans), .string(plans)])
        let id = try #require(posted.json["id"]?.asString)
        #expect(
            try await node.send(.patch, "/v1/channels/\(plans)", #"{"name":"ideas"}"#, token: ada.access).status == 200)
        let read = try await node.send(.get, "/v1/messages/\(id)", token: ada.access)
        #expect(Self.references(read.json) == [.string(plans), .string(plans)])
        let edited = try await node.send(.patch, "/v1/messages/\(id)", ##"{"text":"#ideas"}"##, token: ada.access)
        #expect(edited.status == 200 && Self.references(edited.json) == [.string(plans)])
    }

    @Test func `a private channel and one that the author does not see stay names`() async throws {
        let node = RestNode()
        node.service.apply(SetActiveVersion(.third))
        let ada = try await node.register("ada")
        let eve = try await node.register("eve")
        let general = try await node.createChannel("general", token: ada.access)
        _ = try await node.createChannel("secret", type: "private", token: ada.access)
        _ = try await node.createChannel("open", token: ada.access)
        let guest = #"{"role":"guest"}"#
        #expect(try await node.send(.put, "/v1/admin/users/\(eve.id)/role", guest, token: ada.access).status == 200)
        #expect(
            try await node.send(.put, "/v1/channels/\(general)/members/\(eve.id)", "{}", token: ada.access).status
                == 200)
        for (author, count) in [(ada, 1), (eve, 0)] {
            let body = ##"{"channel_id":"\##(general)","text":"#secret and #open"}"##
            let posted = try await node.send(.post, "/v1/messages", body, token: author.access)
            #expect(posted.status == 202 && Self.references(posted.json).count == count, "\(posted.text)")
        }
    }

    @Test func `before all nodes know of it a name is text`() async throws {
        let node = RestNode()
        node.service.apply(SetActiveVersion(.second))
        let ada = try await node.register("ada")
        let general = try await node.createChannel("general", token: ada.access)
        let posted = try await node.send(
            .post, "/v1/messages", ##"{"channel_id":"\##(general)","text":"#general"}"##, token: ada.access)
        #expect(posted.status == 202 && Self.references(posted.json).isEmpty)
    }
}
