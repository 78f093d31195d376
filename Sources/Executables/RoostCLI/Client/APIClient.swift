import AsyncHTTPClient
import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostNode
import Synchronization

/// The REST side of a command line client: one request at a time, to the first server that takes the connection.
///
/// A server that refuses the connection, or answers 503 to say that nothing was applied, is passed over for the
/// next one; every other answer is final. What may be repeated is also asked of the next server where one does not answer
/// or has trouble of its own.
struct APIClient: Sendable {
    let servers: [ServerURL]
    /// A bound for every request, retries on other servers not counted.
    var timeout: TimeAmount = .seconds(15)
    /// By the names that they resolve themselves. They live as long as the process.
    private static let clients = Mutex<[[String: String]: HTTPClient]>([:])

    /// Says at once when a connection is refused, where the usual client would dial again until the timeout.
    private static func http(for server: ServerURL?) -> HTTPClient {
        var addresses: [String: String] = [:]
        if let server { addresses[server.host] = server.localAddress }
        return Self.clients.withLock { [addresses] clients in
            if let client = clients[addresses] { return client }
            var configuration = HTTPClient.Configuration(timeout: .init(connect: .seconds(5)))
            configuration.tlsConfiguration = OutgoingTLS.configuration
            configuration.connectionPool.retryConnectionEstablishment = false
            configuration.dnsOverride = addresses
            let client = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
            clients[addresses] = client
            return client
        }
    }

    /// Answers above it are refused; a page of 200 long messages fits.
    static let answerBytesMax = 16 << 20

    struct Answer {
        let status: Int
        let body: Data
        /// The server that answered.
        let server: ServerURL
    }

    func get<Value: Decodable>(_ path: String, token: String?, as type: Value.Type = Value.self) async throws -> Value {
        try self.decode(try await self.request(.GET, path, token: token, body: nil))
    }

    func post<Value: Decodable>(
        _ path: String, token: String?, body: [String: String], idempotencyKey: String? = nil,
        isRepeatable: Bool = false, as type: Value.Type = Value.self
    ) async throws -> Value {
        let bytes = try JSONEncoder().encode(body)
        return try self.decode(
            try await self.request(
                .POST, path, token: token, body: bytes, idempotencyKey: idempotencyKey, isRepeatable: isRepeatable))
    }

    /// For actions that answer 204 and come to the same when they are repeated.
    func act(_ path: String, token: String) async throws {
        _ = try await self.request(.POST, path, token: token, body: nil, isRepeatable: true)
    }

    /// - Throws: `ClientFailure` for an unreachable cluster and for every status of 400 and above.
    func request(
        _ method: HTTPMethod, _ path: String, token: String?, body: Data?, idempotencyKey: String? = nil,
        isRepeatable: Bool = false
    ) async throws -> Answer {
        let isRepeatable = isRepeatable || method == .GET || idempotencyKey != nil
        let end = ContinuousClock.now + .nanoseconds(self.timeout.nanoseconds)
        var last = ClientFailure.unreachable(servers: self.servers, reason: "no server specified")
        while true {
            var isNobodyThere = true
            for server in self.servers {
                let request = Self.request(method, server, path, token: token, body: body, key: idempotencyKey)
                let answer: Answer
                do {
                    answer = try await self.answer(to: request, by: server)
                } catch {
                    // When it is unknown whether the first was applied, not everything is safe to repeat.
                    last = .unreachable(servers: self.servers, reason: NetworkErrors.explain(connecting: error))
                    let isRefused = Self.neverConnected(error)
                    guard isRepeatable || isRefused else { throw last }
                    isNobodyThere = isNobodyThere && isRefused
                    continue
                }
                if answer.status < 400 { return answer }
                let failure = Self.problem(answer)
                let isDeclined = answer.status == 503 && failure.code != "outcome_unknown"
                guard isDeclined || answer.status >= 500 && isRepeatable else { throw failure }
                last = failure
                isNobodyThere = false
            }
            // A node may be starting.
            guard isNobodyThere, !self.servers.isEmpty, ContinuousClock.now < end else { throw last }
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    private static func request(
        _ method: HTTPMethod, _ server: ServerURL, _ path: String, token: String?, body: Data?, key: String?
    ) -> HTTPClientRequest {
        var request = HTTPClientRequest(url: server.description + path)
        request.method = method
        if let token { request.headers.add(name: "Authorization", value: "Bearer \(token)") }
        if let key { request.headers.add(name: "Idempotency-Key", value: key) }
        if let body {
            request.headers.add(name: "Content-Type", value: "application/json")
            request.body = .bytes(ByteBuffer(bytes: body))
        }
        return request
    }

    private func answer(to request: HTTPClientRequest, by server: ServerURL) async throws -> Answer {
        let response = try await Self.http(for: server).execute(request, timeout: self.timeout)
        let buffer = try await response.body.collect(upTo: Self.answerBytesMax)
        return Answer(status: Int(response.status.code), body: Data(buffer.readableBytesView), server: server)
    }

    /// A request with a body of `size` bytes. It is given up when they flow slower than 10 kB a second.
    func upload(_ request: HTTPClientRequest, size: UInt64) async throws {
        let target = URLComponents(string: request.url)
        let server: ServerURL? = self.servers.first { $0.host == target?.host && $0.port == target?.port ?? 443 }
        let response = try await Self.http(for: server).execute(
            request, timeout: self.timeout + .seconds(Int64(size / 10_000)))
        guard response.status.code >= 400 else { return }
        let body = try await response.body.collect(upTo: 1 << 16)
        throw ClientFailure.refused(
            status: Int(response.status.code), code: "upload_failed", detail: String(buffer: body))
    }

    func decode<Value: Decodable>(_ answer: Answer) throws -> Value {
        do {
            return try JSONDecoder().decode(Value.self, from: answer.body)
        } catch {
            throw ClientFailure.malformedAnswer("\(Value.self): \(error)")
        }
    }

    private static func neverConnected(_ error: any Error) -> Bool {
        if error is NIOConnectionError || error is ChannelError { return true }
        if (error as? IOError)?.errnoCode == ECONNREFUSED { return true }
        return (error as? HTTPClientError) == .connectTimeout
    }

    private static func problem(_ answer: Answer) -> ClientFailure {
        struct Problem: Decodable {
            let code: String?
            let title: String?
            let detail: String?
        }
        let problem = try? JSONDecoder().decode(Problem.self, from: answer.body)
        let explanation = problem?.detail ?? (problem?.code == nil ? nil : problem?.title)
        return .refused(
            status: answer.status, code: problem?.code ?? problem?.title ?? "no code", detail: explanation ?? "")
    }

    /// A path segment or a query value with everything but unreserved characters escaped.
    static func escape(_ text: String) -> String {
        var unreserved = CharacterSet(charactersIn: "-._~")
        unreserved.insert(charactersIn: "a"..."z")
        unreserved.insert(charactersIn: "A"..."Z")
        unreserved.insert(charactersIn: "0"..."9")
        return text.addingPercentEncoding(withAllowedCharacters: unreserved) ?? text
    }
}
