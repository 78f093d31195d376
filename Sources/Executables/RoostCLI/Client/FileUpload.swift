import AsyncHTTPClient
import Foundation
import NIOCore
import NIOHTTP1

/// A file of this machine on its way into a channel.
struct FileUpload: Sendable {
    let path: String
    let channelID: String
    let name: String
    let size: UInt64
    /// The message's, so that an upload that is repeated posts once.
    let clientID = UUID().uuidString

    /// - Parameter path: as people write it: from the home directory with `~`, also with quotes round it.
    init(path typed: String, channelID: String) throws(ClientFailure) {
        var path = typed
        for quote in ["\"", "'"] where path.count > 1 && path.hasPrefix(quote) && path.hasSuffix(quote) {
            path = String(path.dropFirst().dropLast())
        }
        path = NSString(string: path).expandingTildeInPath
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
            throw .file(path: path, reason: "file not found")
        }
        guard !isFolder.boolValue else { throw .file(path: path, reason: "is a directory") }
        guard let size = try? FileManager.default.attributesOfItem(atPath: path)[.size] as? UInt64 else {
            throw .file(path: path, reason: "cannot read the file")
        }
        self.path = path
        self.channelID = channelID
        self.name = URL(fileURLWithPath: path).lastPathComponent
        self.size = size
    }
}

extension APIClient {
    private struct Begun: Decodable {
        struct File: Decodable { let id: String }
        struct Upload: Decodable {
            let url: String
            let headers: [String: String]?
        }
        let file: File
        let upload: Upload
    }
    private struct NewFile: Encodable {
        let name: String
        let size: UInt64
        let channel_id: String
    }
    private struct NewMessage: Encodable {
        let channel_id: String
        let client_id: String
        let file_ids: [String]
    }

    /// Sends the bytes, and then a message that carries the file.
    func send(_ upload: FileUpload, token: String) async throws {
        let new = NewFile(name: upload.name, size: upload.size, channel_id: upload.channelID)
        let answer = try await self.request(
            .POST, "/v1/files", token: token, body: try JSONEncoder().encode(new), idempotencyKey: upload.clientID)
        guard let begun = try? JSONDecoder().decode(Begun.self, from: answer.body) else {
            throw ClientFailure.malformedAnswer("invalid upload URL")
        }
        try await self.send(upload, to: begun.upload.url, begun.upload.headers ?? [:])
        _ = try await self.request(
            .POST, "/v1/files/\(begun.file.id)/complete", token: token, body: nil, isRepeatable: true)
        let message = NewMessage(channel_id: upload.channelID, client_id: upload.clientID, file_ids: [begun.file.id])
        _ = try await self.request(
            .POST, "/v1/messages", token: token, body: try JSONEncoder().encode(message), isRepeatable: true)
    }

    private func send(_ upload: FileUpload, to url: String, _ headers: [String: String]) async throws {
        guard let file = FileHandle(forReadingAtPath: upload.path) else {
            throw ClientFailure.file(path: upload.path, reason: "cannot open the file")
        }
        defer { try? file.close() }
        var request = HTTPClientRequest(url: url)
        request.method = .PUT
        for (name, value) in headers { request.headers.replaceOrAdd(name: name, value: value) }
        request.body = .stream(FilePieces(file: file), length: .known(Int64(upload.size)))
        try await self.upload(request, size: upload.size)
    }
}

/// The bytes of a file, read as the connection takes them.
private struct FilePieces: AsyncSequence, Sendable {
    let file: FileHandle

    struct AsyncIterator: AsyncIteratorProtocol {
        let file: FileHandle
        mutating func next() async throws -> ByteBuffer? {
            guard let data = try self.file.read(upToCount: 1 << 18), !data.isEmpty else { return nil }
            return ByteBuffer(bytes: data)
        }
    }
    func makeAsyncIterator() -> AsyncIterator { AsyncIterator(file: self.file) }
}
