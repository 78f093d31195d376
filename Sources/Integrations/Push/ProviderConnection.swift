import AsyncHTTPClient
import JSON
import NIOCore
import NIOHTTP1
import NIOSSL
import ProviderHTTP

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

    private let client: BoundedHTTPClient

    init(tls: TLSConfiguration) {
        // Apple treats frequent reconnecting as an attack.
        self.client = BoundedHTTPClient(
            tls: tls, timeout: .seconds(10), idleTimeout: .minutes(10), bodyBytesMax: 64 << 10)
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
            let response = try await self.client.send(request)
            return Response(
                status: Int(response.status), json: (try? JSONValue(parsing: response.body))?.asObject ?? JSONObject(),
                retryAfterSeconds: response.headers.first(name: "Retry-After").flatMap { UInt32($0) })
        } catch {
            let cause = BoundedHTTPClient.explain(error, suggestsCAFile: false)
            throw Failure(sentence: "\(service) is unreachable: \(cause).")
        }
    }
}
