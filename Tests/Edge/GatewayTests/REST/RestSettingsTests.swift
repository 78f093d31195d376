import ChatMachine
import ChatModel
import ClusterModel
import HTTPTypes
import JSON
import Testing

@testable import Gateway

/// A person's settings, changed from several devices.
@Suite struct RestSettingsTests {
    private static let path = "/v1/users/me/settings"

    @Test func `a patch changes what it names and removes what is null`() async throws {
        let node = RestNode()
        node.service.apply(SetActiveVersion(.third))
        let ada = try await node.register("ada")
        let general = try await node.createChannel("general", token: ada.access)
        let whole = """
            {"notifications":{"level":"all","channels":{"\(general)":{"level":"none","muted":false}},\
            "quiet_hours":{"from":"22:00","to":"07:00"}},"theme":"dark","language":"de"}
            """
        #expect(try await node.send(.put, Self.path, whole, token: ada.access).status == 200)
        let patch = """
            {"notifications":{"channels":{"\(general)":{"muted":true}},"quiet_hours":{"to":"08:00"}},"language":null}
            """
        let type = [HTTPField.Name.contentType: "application/merge-patch+json"]
        let reply = try await node.send(.patch, Self.path, patch, token: ada.access, headers: type)
        let changed = """
            {"notifications":{"level":"all","channels":{"\(general)":{"level":"none","muted":true}},\
            "quiet_hours":{"from":"22:00","to":"08:00","utc_offset_minutes":0,"days":[1,2,3,4,5,6,7]},\
            "keywords":[],"push":true,"mail":true},\
            "preferences":{"clock":"auto","enter":"send","density":"comfortable","seen":false},\
            "theme":"dark","language":""}
            """
        #expect(reply.status == 200 && reply.text == changed)
        #expect(try await node.send(.get, Self.path, token: ada.access).text == changed)
        let wrong = try await node.send(
            .patch, Self.path, #"{"notifications":{"quiet_hours":{"from":null}}}"#, token: ada.access)
        #expect(wrong.status == 422 && wrong.text.contains("notifications.quiet_hours.from"))
        #expect(try await node.send(.get, Self.path, token: ada.access).text == changed)
    }

    @Test(arguments: [FeatureVersion.second, .third])
    func `a cluster of every version takes patches`(version: FeatureVersion) async throws {
        let node = RestNode()
        node.service.apply(SetActiveVersion(version))
        let ada = try await node.register("ada")
        let reply = try await node.send(.patch, Self.path, #"{"theme":"dark"}"#, token: ada.access)
        #expect(reply.status == 200 && reply.json["theme"] == .string("dark"))
    }

    @Test func `devices that change different settings at the same time lose none`() async throws {
        let node = RestNode()
        node.service.apply(SetActiveVersion(.third))
        let ada = try await node.register("ada")
        let channels = (1...12).map { ChannelID(high: 1, low: $0) }
        try await withThrowingTaskGroup(of: Int.self) { devices in
            for channel in channels {
                devices.addTask {
                    let patch = #"{"notifications":{"channels":{"\#(channel)":{"muted":true}}}}"#
                    return try await node.send(.patch, Self.path, patch, token: ada.access).status
                }
            }
            for try await status in devices { #expect(status == 200) }
        }
        let settings = try await node.send(.get, Self.path, token: ada.access)
        let muted = settings.json["notifications"]?.asObject?["channels"]?.asObject?.members.map(\.name)
        #expect(muted == channels.map(\.description))
    }
}
