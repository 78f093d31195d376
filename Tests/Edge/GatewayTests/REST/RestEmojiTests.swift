import ChatModel
import HTTPTypes
import JSON
import Testing

@testable import Gateway

@Suite struct RestEmojiTests {
    private static let png: [UInt8] = [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A]

    @Test func `a picture gets a name once it is checked`() async throws {
        let world = try await FileWorld()
        let file = try await Self.upload(Self.png, in: world)
        let early = try await Self.name("party-parrot", file, in: world)
        #expect(early.status == 409 && early.code == "scanning")

        try world.settle(file)
        let made = try await Self.name("party-parrot", file, in: world)
        #expect(made.status == 201 && made.json["url"]?.asString == "/media/\(file)", "\(made.text)")
        #expect(try await Self.name("party-parrot", file, in: world).status == 201)
        let other = try await world.node.send(
            .post, "/v1/emoji", #"{"name":"ship-it","alias":"🚢"}"#, token: world.ben.access)
        #expect(other.status == 201 && other.json["url"] == .null)

        let list = try await world.node.send(.get, "/v1/emoji", token: world.ben.access)
        let items = try #require(list.json["items"]?.asArray).compactMap(\.asObject)
        #expect(items.map { $0["name"]?.asString } == ["party-parrot", "ship-it"])
        #expect(items.map { $0["url"]?.asString } == ["/media/\(file)", nil])
        #expect(try await world.node.send(.get, "/media/\(file)").bytes == Self.png)

        #expect(try await world.node.send(.delete, "/v1/emoji/party-parrot", token: world.ada.access).status == 204)
        #expect(try await world.node.send(.get, "/media/\(file)").status == 404)
    }

    @Test func `a name that is taken is refused`() async throws {
        let world = try await FileWorld()
        let (first, second) = (try await Self.upload(Self.png, in: world), try await Self.upload(Self.png, in: world))
        for file in [first, second] { try world.settle(file) }
        #expect(try await Self.name("party-parrot", first, in: world).status == 201)
        for name in ["party-parrot", "tada"] {
            let reply = try await Self.name(name, second, in: world)
            #expect(reply.status == 409 && reply.code == "name_taken", "\(name): \(reply.text)")
        }
    }

    @Test func `what is no picture of one's own is refused by its field`() async throws {
        let world = try await FileWorld()
        let text = try await Self.upload(Array("hello".utf8), in: world)
        let picture = try await Self.upload(Self.png, in: world)
        let posted = try await world.upload(Self.png, "a.png").id
        for file in [text, picture, posted] { try world.settle(file) }
        let foreign = try await world.node.send(
            .post, "/v1/emoji", #"{"name":"a","file_id":"\#(picture)"}"#, token: world.ben.access)
        var replies = [foreign]
        for file in [text, posted, "fil_1"] { replies.append(try await Self.name("a", file, in: world)) }
        for reply in replies {
            let fields = reply.json["errors"]?.asArray?.compactMap { $0.asObject?["field"]?.asString }
            #expect(reply.status == 422 && fields == ["file_id"], "\(reply.text)")
        }

        try world.settle(picture, .infected)
        #expect(try await Self.name("a", picture, in: world).code == "infected")
        let both = #"{"name":"a","alias":"🚢","file_id":"\#(picture)"}"#
        #expect(try await world.node.send(.post, "/v1/emoji", both, token: world.ada.access).status == 422)
    }

    private static func name(_ name: String, _ file: String, in world: FileWorld) async throws -> RestReply {
        try await world.node.send(
            .post, "/v1/emoji", #"{"name":"\#(name)","file_id":"\#(file)"}"#, token: world.ada.access)
    }

    private static func upload(_ bytes: [UInt8], in world: FileWorld) async throws -> String {
        let reply = try await world.node.send(
            .post, "/v1/files", #"{"name":"a.png","size":\#(bytes.count),"purpose":"emoji"}"#, token: world.ada.access)
        let upload = try FileWorld.Upload(reply)
        try #require(try await world.put(bytes, to: upload.path).status == 200)
        try #require(try await world.complete(upload.id).status == 200)
        return upload.id
    }
}
