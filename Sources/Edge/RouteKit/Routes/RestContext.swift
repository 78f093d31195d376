import ClientProtocol
import HTTPTypes
import Hummingbird
import Identity
import Logging
import NIOCore

/// What belongs to one request beside its bytes.
package struct RestContext: RequestContext {
    package var coreContext: CoreRequestContextStorage
    /// The client's address and scheme. `RestEnvelope` applies the headers of trusted proxies before anything else runs.
    var source: RequestSource
    /// The request's own: a connection, or a stream of one.
    let channel: any Channel
    /// Taken from the request or made; set by `RestEnvelope` before anything else runs.
    var requestID = ""
    /// What the caller's budget looks like, for the `RateLimit` headers; filled while the request runs.
    let allowance = AllowanceBox()
    /// nil without an access log.
    var caller: AccessLog.Caller?

    package init(source: ApplicationRequestContextSource) {
        self.coreContext = .init(source: source)
        self.source = RequestSource(address: ClientAddress(source.channel.remoteAddress))
        self.channel = source.channel
    }

    package var maxUploadSize: Int { RestBody.bytesMax }
}

/// An answer before it is HTTP: what the handlers of routes return.
struct RestAnswer: Sendable {
    var status: HTTPResponse.Status
    var contentType: String?
    var body: [UInt8]
    var headers = HTTPFields()
    /// What is sent instead of `body`, where that would be too much to hold.
    var stream: ResponseBody?

    static func json(_ status: HTTPResponse.Status = .ok, _ body: [UInt8]) -> RestAnswer {
        RestAnswer(status: status, contentType: "application/json", body: body)
    }

    static func json(_ status: HTTPResponse.Status = .ok, _ write: (inout JSONWriter) -> Void) -> RestAnswer {
        var writer = JSONWriter(reservingCapacity: 1_024)
        write(&writer)
        return .json(status, writer.bytes)
    }

    /// An answer with messages in it.
    ///
    /// - Parameter texts: about how many bytes they have. What takes milliseconds to parse and write is not written on the
    ///   connection's event loop, where others would wait for it.
    static func json(texts: Int, _ write: @Sendable (inout JSONWriter) -> Void) async -> RestAnswer {
        guard texts > Self.textBytesOnLoopMax else { return .json(.ok, write) }
        return await withTaskExecutorPreference(globalConcurrentExecutor) { .json(.ok, write) }
    }

    private static let textBytesOnLoopMax = 64 << 10

    static let noContent = RestAnswer(status: .noContent, contentType: nil, body: [])

    static func problem(_ problem: Problem, requestID: String) -> RestAnswer {
        var answer = RestAnswer(
            status: HTTPResponse.Status(code: problem.code.status), contentType: "application/problem+json",
            body: problem.body(requestID: requestID))
        if let seconds = problem.retryAfterSeconds { answer.headers[.retryAfter] = "\(seconds)" }
        if problem.code.status == 401 { answer.headers[.wwwAuthenticate] = "Bearer realm=\"roost\"" }
        return answer
    }

    var response: Response {
        var headers = self.headers
        if let contentType { headers[.contentType] = contentType }
        if let stream { return Response(status: self.status, headers: headers, body: stream) }
        guard !self.body.isEmpty else { return Response(status: self.status, headers: headers) }
        return Response(
            status: self.status, headers: headers, body: ResponseBody(byteBuffer: ByteBuffer(bytes: self.body)))
    }
}

extension HTTPField.Name {
    static let requestID = Self("Request-Id")!
    /// `local` where the answer may be past.
    static let consistency = Self("Roost-Consistency")!
    static let idempotencyKey = Self("Idempotency-Key")!
    static let forwardedFor = Self("X-Forwarded-For")!
    static let forwardedProto = Self("X-Forwarded-Proto")!
    static let rateLimit = Self("RateLimit")!
    static let rateLimitPolicy = Self("RateLimit-Policy")!
    static let referrerPolicy = Self("Referrer-Policy")!
    static let crossOriginResourcePolicy = Self("Cross-Origin-Resource-Policy")!
}
