import ChatModel
import Foundation
import JSON

/// The connection to a cluster, as an administrator.
package protocol ImportServer: Sendable {
    /// Sends a GET, or a POST if there is a body. Repeats it while the cluster is unavailable.
    ///
    /// - Throws: `ImportRefusal` for a final error response.
    func request(_ path: String, body: [UInt8]?) async throws -> Data

    /// As `request`, with a method such as PATCH.
    func change(_ method: String, _ path: String, _ body: JSONObject) async throws

    /// Sends a file's bytes, once.
    ///
    /// - Returns: false if another attempt may succeed.
    func put(_ file: ScratchFile, size: Int, to url: String, headers: [String: String]) async throws -> Bool
}

package struct ImportRefusal: Error, CustomStringConvertible {
    package let status: Int
    package let code: String
    package let description: String

    package init(status: Int, code: String = "", description: String) {
        self.code = code
        self.status = status
        self.description = description
    }
}

/// Downloads the files that an export only links to.
package protocol FileDownloader: Sendable {
    /// Whether it may download from there.
    func accepts(_ url: String) -> Bool

    /// - Throws: if no download can succeed now, so that the import stops instead of leaving out every file.
    func download(_ url: String, mediaType: String?) async throws -> FileBytes
}

/// The bytes of a message's file, or why there are none.
package enum FileBytes: Sendable {
    case found(ScratchFile, size: Int)
    /// An ordinary case, counted under this key of the report's `changed`.
    case missing(reason: String)
    /// An error for the report. The cause contains no URL.
    case failed(cause: String)
}

private struct RetentionSettings: Decodable { let retention_days, retention_days_min, retention_days_max: UInt32? }

extension ImportServer {
    func get<Response: Decodable>(_ path: String) async throws -> Response {
        try self.decode(try await self.request(path, body: nil), of: path)
    }

    /// The retention of a new channel.
    func retentionDays() async throws -> Int64? {
        let settings: RetentionSettings = try await self.get("/v1/admin/settings")
        var policy = ChannelPolicy()
        (policy.retentionDaysMin, policy.retentionDaysMax) = (settings.retention_days_min, settings.retention_days_max)
        return policy.bounded(retentionDays: settings.retention_days).map { Int64($0) }
    }

    /// - Parameter route: the path after `/v1/admin/import/`.
    func post<Response: Decodable>(_ route: String, _ body: [UInt8]) async throws -> Response {
        try self.decode(try await self.send(route, body), of: route)
    }

    @discardableResult
    func send(_ route: String, _ body: [UInt8]) async throws -> Data {
        try await self.request("/v1/admin/import/" + route, body: body)
    }

    private func decode<Response: Decodable>(_ body: Data, of path: String) throws -> Response {
        do {
            return try JSONDecoder().decode(Response.self, from: body)
        } catch {
            throw ImportFailure("malformed response from the server to \(path): \(error)")
        }
    }
}

extension JSONWriter {
    mutating func array<Element>(
        _ name: StaticString, _ elements: some Sequence<Element>, _ write: (inout JSONWriter, Element) -> Void
    ) {
        self.key(name)
        self.beginArray()
        for element in elements { write(&self, element) }
        self.endArray()
    }

    mutating func objects<Element>(
        _ name: StaticString, _ elements: some Sequence<Element>, _ write: (inout JSONWriter, Element) -> Void
    ) {
        self.array(name, elements) { writer, element in
            writer.beginObject()
            write(&writer, element)
            writer.endObject()
        }
    }

    mutating func object(_ name: StaticString, _ write: (inout JSONWriter) -> Void) {
        self.key(name)
        self.beginObject()
        write(&self)
        self.endObject()
    }
}

extension Array {
    func batches(of size: Int) -> [ArraySlice<Element>] {
        stride(from: 0, to: self.count, by: size).map { self[$0..<Swift.min($0 + size, self.count)] }
    }
}
