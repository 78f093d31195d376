import AsyncHTTPClient
import ClientProtocol
import JSON
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL

/// HTTP requests to one provider, bounded in time and size. The operator chooses the provider, so no address rules apply.
package final class ProviderClient: Sendable {
    package struct Response: Sendable {
        package let status: UInt
        package let body: [UInt8]

        package var object: JSONObject? { try? JSONValue(parsing: self.body).asObject }
        /// The provider cannot serve now, whatever was asked.
        package var isOutage: Bool { self.status >= 500 || self.status == 429 }
    }

    private static let timeout = Duration.seconds(8)
    private static let responseBytesMax = 1 << 20

    private let client: HTTPClient

    package init(tls: TLSConfiguration) {
        var configuration = HTTPClient.Configuration(
            tlsConfiguration: tls, redirectConfiguration: .disallow, timeout: .init(connect: .seconds(5)))
        configuration.connectionPool.retryConnectionEstablishment = false
        // Many servers close an idle connection after five seconds, and a code cannot be sent twice.
        configuration.connectionPool.idleTimeout = .seconds(2)
        self.client = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
    }

    deinit {
        // The client must outlive its shutdown.
        self.client.shutdown { [client] _ in withExtendedLifetime(client) {} }
    }

    /// - Parameter name: what is fetched, for errors.
    package func object(at url: String, _ name: String) async throws(SignOnError) -> JSONObject {
        let response = try await self.send(to: url, name)
        guard response.status == 200 else { throw .unavailable("\(name) responded with status \(response.status)") }
        guard let object = response.object else { throw .unavailable("\(name) is not a JSON object") }
        return object
    }

    /// A POST if there is a form, else a GET.
    ///
    /// - Throws: if there is no response. An error status is a response.
    package func send(
        to url: String, _ name: String, accept: String = "application/json",
        authorization: String? = nil, form: KeyValuePairs<String, String?>? = nil
    ) async throws(SignOnError) -> Response {
        var request = HTTPClientRequest(url: url)
        request.headers = ["User-Agent": "Roost", "Accept": accept]
        if let authorization { request.headers.add(name: "Authorization", value: authorization) }
        if let form {
            request.method = .POST
            request.headers.add(name: "Content-Type", value: "application/x-www-form-urlencoded")
            request.body = .bytes(ByteBuffer(string: FormEncoding.encode(form)))
        }
        do {
            // The client's own timeout ends with the response's head.
            return try await withThrowingTaskGroup(of: Response.self) { [request] tasks in
                tasks.addTask {
                    let response = try await self.client.execute(request, deadline: .distantFuture)
                    let body = try await response.body.collect(upTo: Self.responseBytesMax)
                    return Response(status: response.status.code, body: Array(body.readableBytesView))
                }
                tasks.addTask {
                    try await Task.sleep(for: Self.timeout)
                    throw HTTPClientError.deadlineExceeded
                }
                defer { tasks.cancelAll() }
                guard let response = try await tasks.next() else { throw CancellationError() }
                return response
            }
        } catch {
            throw .unavailable("cannot reach \(name): \(Self.explain(error))")
        }
    }

    /// Names no address, because `/ready` shows it.
    private static func explain(_ error: any Error) -> String {
        switch error {
        case let error as HTTPClientError where error == .deadlineExceeded || error == .connectTimeout: "timed out"
        case let error as HTTPClientError: error.shortDescription.lowercased()
        case let error as NIOConnectionError where error.connectionErrors.isEmpty: "the host name does not resolve"
        case is NIOConnectionError, is IOError: "the connection failed"
        case NIOSSLError.handshakeFailed(let cause) where "\(cause)".contains("CERTIFICATE_VERIFY_FAILED"):
            "its certificate is expired or not trusted; name a private CA with --ca-file"
        case is NIOSSLExtraError: "its certificate is for another host name"
        case NIOSSLError.handshakeFailed: "the TLS handshake failed"
        case is NIOTooManyBytesError: "its response is too large"
        default: "the connection was lost"
        }
    }
}

/// For queries and form bodies.
package enum FormEncoding {
    /// Leaves out fields without a value.
    package static func encode(_ fields: KeyValuePairs<String, String?>) -> String {
        fields.compactMap { name, value in value.map { "\(name)=\(Self.escape($0))" } }.joined(separator: "&")
    }

    package static func escape(_ text: String) -> String {
        text.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain = character.isASCII && (character.isLetter || character.isNumber || "-._~".contains(character))
            return isPlain ? String(character) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
        }.joined()
    }
}
