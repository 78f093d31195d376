/// Why a bucket did not do what was asked, in words for an operator.
package enum BucketFailure: Error, Sendable, Hashable, CustomStringConvertible {
    /// No answer, or none in time: the name, the connection, TLS.
    case unreachable(String)
    /// The service answers, and can not serve now.
    case busy(String)
    case noSuchBucket(String)
    /// The access key or its secret are wrong, or have expired.
    case wrongCredentials(String)
    /// The credentials are right, and may not do this.
    case accessDenied(String)
    /// The region that the service names, where it names one.
    case wrongRegion(String?)
    case clockSkewed
    case storageFull(String)
    case refused(String)

    /// - Parameter reply: an answer that is not 2xx.
    init(_ reply: ObjectReply, bucket: String) {
        let text = String(decoding: reply.body.prefix(4_096), as: UTF8.self)
        let code = text.text(of: "Code") ?? ""
        let message = [code, text.text(of: "Message") ?? ""].filter { !$0.isEmpty }.joined(separator: ": ")
        let reason = "\(reply.status)\(message.isEmpty ? "" : " \(message.prefix(300))")"
        switch (reply.status, code) {
        case (_, "NoSuchBucket"): self = .noSuchBucket(bucket)
        case (_, "InvalidAccessKeyId"), (_, "SignatureDoesNotMatch"), (_, "ExpiredToken"), (_, "InvalidToken"),
            (401, _):
            self = .wrongCredentials(reason)
        case (_, "RequestTimeTooSkewed"): self = .clockSkewed
        case (300..<400, _), (_, "AuthorizationHeaderMalformed"), (_, "IllegalLocationConstraintException"):
            self = .wrongRegion(reply.headers["x-amz-bucket-region"] ?? text.text(of: "Region"))
        case (507, _), (_, "QuotaExceeded"), (_, "XMinioStorageFull"): self = .storageFull(reason)
        case (500..., _), (429, _), (408, _), (_, "SlowDown"), (_, "RequestTimeout"): self = .busy(reason)
        case (403, _): self = .accessDenied(reason)
        default: self = .refused(reason)
        }
    }

    /// Whether the same request may succeed in a moment.
    var isPassing: Bool {
        switch self {
        case .unreachable, .busy: true
        default: false
        }
    }

    /// For programs that watch a node.
    package var code: String {
        switch self {
        case .unreachable: "unreachable"
        case .busy: "busy"
        case .noSuchBucket: "no_such_bucket"
        case .wrongCredentials: "wrong_credentials"
        case .accessDenied: "access_denied"
        case .wrongRegion: "wrong_region"
        case .clockSkewed: "clock_skewed"
        case .storageFull: "storage_full"
        case .refused: "refused"
        }
    }

    package var description: String {
        switch self {
        case .unreachable(let reason): "the service can not be reached: \(reason)"
        case .busy(let reason): "the service can not serve now: \(reason)"
        case .noSuchBucket(let name): "there is no bucket \(name)"
        case .wrongCredentials(let reason): "the credentials are wrong: \(reason)"
        case .accessDenied(let reason): "the credentials do not allow it: \(reason)"
        case .wrongRegion(let region):
            "the bucket is in another region\(region.map { ": \($0)" } ?? ""); see --s3-region"
        case .clockSkewed: "the clocks of this machine and of the service differ"
        case .storageFull(let reason): "the service has no space left: \(reason)"
        case .refused(let reason): "the service refuses the request: \(reason)"
        }
    }
}
