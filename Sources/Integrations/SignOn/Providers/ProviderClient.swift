import AsyncHTTPClient
import ClientProtocol
import ClusterModel
import JSON
import NIOCore
import NIOHTTP1
import NIOSSL
import ProviderHTTP

/// HTTP requests to one provider, bounded in time and size. The operator chooses the provider, so no address rules apply.
package final class ProviderClient: Sendable {
    package struct Response: Sendable {
        package let status: UInt
        package let body: [UInt8]

        package var object: JSONObject? { try? JSONValue(parsing: self.body).asObject }
        /// The provider cannot serve now, whatever was asked.
        package var isOutage: Bool { self.status >= 500 || self.status == 429 }
    }

    private let client: BoundedHTTPClient

    package init(tls: TLSConfiguration) {
        // Many servers close an idle connection after five seconds, and a code cannot be sent twice.
        self.client = BoundedHTTPClient(tls: tls, timeout: .seconds(8), idleTimeout: .seconds(2), bodyBytesMax: 1 << 20)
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
            let response = try await self.client.send(request)
            return Response(status: response.status, body: response.body)
        } catch {
            throw .unavailable("cannot reach \(name): \(BoundedHTTPClient.explain(error))")
        }
    }
}

/// For queries and form bodies.
package enum FormEncoding {
    /// Leaves out fields without a value.
    package static func encode(_ fields: KeyValuePairs<String, String?>) -> String {
        fields.compactMap { name, value in value.map { "\(name)=\(PercentCode.encode($0))" } }.joined(separator: "&")
    }
}
