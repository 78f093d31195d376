import AsyncHTTPClient
import ClientProtocol
import JSON
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL

/// HTTP/2 requests to APNs and FCM. The operator sets their URLs, so no address rules apply.
final class ProviderConnection: Sendable {
    struct Response: Sendable {
        let status: Int
        /// Empty unless the body is a JSON object.
        let json: JSONObject
        let retryAfterSeconds: UInt32?
    }

    /// Why there was no response, or no token to send the request with.
    struct Failure: Error {
        let sentence: String
    }

    private static let timeout = Duration.seconds(10)
    private static let responseBytesMax = 64 << 10

    private let client: HTTPClient

    init(tls: TLSConfiguration) {
        var configuration = HTTPClient.Configuration(
            tlsConfiguration: tls, redirectConfiguration: .disallow, timeout: .init(connect: .seconds(5)))
        // Apple treats frequent reconnecting as an attack.
        configuration.connectionPool.idleTimeout = .minutes(10)
        configuration.connectionPool.retryConnectionEstablishment = false
        self.client = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
    }

    deinit {
        // The client must outlive its shutdown.
        self.client.shutdown { [client] _ in withExtendedLifetime(client) {} }
    }

    /// - Parameter service: its name in errors.
    func post(
        _ body: [UInt8], to url: String, headers: [(String, String)], service: String
    ) async throws(Failure) -> Response {
        var request = HTTPClientRequest(url: url)
        request.method = .POST
        request.headers = HTTPHeaders(headers)
        request.body = .bytes(ByteBuffer(bytes: body))
        do {
            // The client's own timeout ends with the response's head.
            return try await withThrowingTaskGroup(of: Response.self) { [request] tasks in
                tasks.addTask { try await self.exchange(request) }
                tasks.addTask {
                    try await Task.sleep(for: Self.timeout)
                    throw HTTPClientError.deadlineExceeded
                }
                defer { tasks.cancelAll() }
                guard let response = try await tasks.next() else { throw CancellationError() }
                return response
            }
        } catch {
            throw Failure(sentence: "\(service) is unreachable: \(Self.explain(error)).")
        }
    }

    private func exchange(_ request: HTTPClientRequest) async throws -> Response {
        let response = try await self.client.execute(request, deadline: .distantFuture)
        let body = try await response.body.collect(upTo: Self.responseBytesMax)
        return Response(
            status: Int(response.status.code),
            json: (try? JSONValue(parsing: Array(body.readableBytesView)))?.asObject ?? JSONObject(),
            retryAfterSeconds: response.headers.first(name: "Retry-After").flatMap { UInt32($0) })
    }

    /// Names no address: users and `/ready` show it.
    private static func explain(_ error: any Error) -> String {
        switch error {
        case let error as HTTPClientError where error == .deadlineExceeded || error == .connectTimeout: "timed out"
        case let error as HTTPClientError: error.shortDescription.lowercased()
        case let error as NIOConnectionError where error.connectionErrors.isEmpty: "the host name does not resolve"
        case is NIOConnectionError, is IOError: "the connection failed"
        case NIOSSLError.handshakeFailed(let cause) where "\(cause)".contains("CERTIFICATE_VERIFY_FAILED"):
            "its certificate is expired or not trusted"
        case is NIOSSLExtraError: "its certificate is for another host name"
        case NIOSSLError.handshakeFailed: "the TLS handshake failed"
        case is NIOTooManyBytesError: "its response is too large"
        default: "the connection was lost"
        }
    }
}
