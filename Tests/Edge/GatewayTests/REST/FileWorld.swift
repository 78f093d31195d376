import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Crypto
import HTTPTypes
import Hummingbird
import JSON
import NIOCore
import ObjectProtocol
import Testing

@testable import Gateway
@testable import RouteKit

/// Two people in a channel, and their files.
struct FileWorld: Sendable {
    let node: RestNode
    let ada: (access: String, refresh: String, id: String)
    let ben: (access: String, refresh: String, id: String)
    let channel: String

    init(rateLimits: Bool = false, _ change: (inout RestNode.Settings) -> Void = { _ in }) async throws {
        let node = RestNode(rateLimits: rateLimits, change)
        node.service.apply(SetActiveVersion(.third))
        self.node = node
        self.ada = try await node.register("ada")
        self.ben = try await node.register("ben")
        self.channel = try await node.createChannel("general", token: self.ada.access)
        let joined = try await node.send(.post, "/v1/channels/\(self.channel)/join", token: self.ben.access)
        try #require(joined.status == 204)
    }

    struct Upload: Sendable {
        let id: String
        let path: String
        let accessKey: String
        let secret: String

        init(_ reply: RestReply) throws {
            let upload = try #require(reply.json["upload"]?.asObject, "\(reply.text)")
            let s3 = try #require(upload["s3"]?.asObject)
            self.id = try #require(reply.json["file"]?.asObject?["id"]?.asString)
            let url = try #require(upload["url"]?.asString)
            self.path = String(url.dropFirst("http://localhost".count))
            self.accessKey = try #require(s3["access_key_id"]?.asString)
            self.secret = try #require(s3["secret_access_key"]?.asString)
        }
    }

    func create(_ name: String = "notes.txt", size: Int, _ more: String = "") async throws -> Upload {
        try Upload(try await self.announce(name, size: size, more))
    }

    func announce(_ name: String = "notes.txt", size: Int, _ more: String = "") async throws -> RestReply {
        let body = #"{"name":"\#(name)","size":\#(size),"channel_id":"\#(self.channel)"\#(more)}"#
        return try await self.node.send(.post, "/v1/files", body, token: self.ada.access)
    }

    func put(_ bytes: [UInt8], to path: String, headers: [HTTPField.Name: String] = [:]) async throws -> RestReply {
        try await self.node.send(.put, path, headers: headers, body: Self.body(bytes))
    }

    /// In pieces of some size, as they come from a connection.
    static func body(_ bytes: [UInt8]) -> RequestBody {
        RequestBody(
            asyncSequence: AsyncStream { continuation in
                for start in stride(from: 0, to: bytes.count, by: 100_000) {
                    continuation.yield(ByteBuffer(bytes: bytes[start..<min(start + 100_000, bytes.count)]))
                }
                continuation.finish()
            })
    }

    func complete(_ id: String) async throws -> RestReply {
        try await self.node.send(.post, "/v1/files/\(id)/complete", token: self.ada.access)
    }

    /// What the leader's duty does with a file that was completed.
    func settle(_ id: String, _ state: FileState = .clean, preview: FilePreview? = nil) throws {
        let file = try #require(FileID(id))
        self.node.service.apply(SettleFile(file, state, preview: preview))
    }

    /// A file with all its bytes, that nobody has looked through.
    func upload(_ bytes: [UInt8], _ name: String = "notes.txt") async throws -> Upload {
        let upload = try await self.create(name, size: bytes.count)
        let put = try await self.put(bytes, to: upload.path)
        try #require(put.status == 200, "\(put.text)")
        let completed = try await self.complete(upload.id)
        try #require(completed.status == 200, "\(completed.text)")
        return upload
    }

    /// The path that a download leads to.
    func address(_ id: String, _ what: String = "download", _ query: String = "") async throws -> String {
        let reply = try await self.node.send(.get, "/v1/files/\(id)/\(what)?\(query)", token: self.ada.access)
        try #require(reply.status == 302, "\(reply.text)")
        return String(try #require(reply.headers[.location]).dropFirst("http://localhost".count))
    }

    /// A request to the file as a client of S3 signs it.
    func ask(
        _ method: HTTPRequest.Method, _ upload: Upload, _ query: [(String, String)] = [], _ bytes: [UInt8] = [],
        headers: [HTTPField.Name: String] = [:]
    ) async throws -> RestReply {
        let hash = headers[.contentHash] ?? Hexadecimal.text(SHA256.hash(data: bytes))
        let time = self.node.service.now
        let date = CalendarTime(time).text.filter { $0 != "-" && $0 != ":" }.prefix(15) + "Z"
        var fields = headers
        fields[.contentHash] = hash
        fields[.contentLength] = "\(bytes.count)"
        fields[.signingDate] = String(date)
        let path = "/s3/files/\(upload.id)"
        let signed = SignedRequest(
            method: method.rawValue, path: path, query: query.map { .init($0.0, $0.1) },
            headers: fields.map { .init($0.key.canonicalName, $0.value) } + [.init("host", "localhost")]
        ).signed(accessKey: upload.accessKey, secret: upload.secret, at: time, region: "us-east-1")
        fields[.authorization] = signed.header("authorization")
        let text = query.map { "\(PercentCode.encode($0.0))=\(PercentCode.encode($0.1))" }.joined(separator: "&")
        return try await self.node.send(
            method, text.isEmpty ? path : "\(path)?\(text)", headers: fields, body: Self.body(bytes))
    }

    /// Bytes that differ from place to place.
    static func bytes(_ count: Int) -> [UInt8] {
        var state: UInt32 = 7
        return (0..<count).map { _ in
            state = state &* 1_664_525 &+ 1_013_904_223
            return UInt8(truncatingIfNeeded: state >> 24)
        }
    }
}

extension HTTPField.Name {
    static let contentHash = Self("x-amz-content-sha256")!
    static let signingDate = Self("x-amz-date")!
}
