import ClusterModel
import Crypto

/// What a request says of its own signature (Signature V4), in its `Authorization` field or in its address.
package struct RequestSignature: Sendable {
    /// What is signed of the body.
    package enum Payload: Sendable, Hashable {
        case unsigned
        /// SHA-256 in hexadecimal.
        case hash(String)
        /// `aws-chunked`: the body comes in pieces, each with a signature or none, perhaps with checksums behind.
        case chunked(isSigned: Bool, hasTrailer: Bool)

        init?(_ text: String) {
            switch text {
            case "UNSIGNED-PAYLOAD": self = .unsigned
            case "STREAMING-UNSIGNED-PAYLOAD-TRAILER": self = .chunked(isSigned: false, hasTrailer: true)
            case "STREAMING-AWS4-HMAC-SHA256-PAYLOAD": self = .chunked(isSigned: true, hasTrailer: false)
            case "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER": self = .chunked(isSigned: true, hasTrailer: true)
            default:
                guard text.utf8.count == 64, text.utf8.allSatisfy({ Character(UnicodeScalar($0)).isHexDigit }) else {
                    return nil
                }
                self = .hash(text.lowercased())
            }
        }
    }

    package let accessKey: String
    package let payload: Payload
    private let payloadText: String
    private let scope: SigningScope
    private let signedHeaders: [String]
    private let signature: String
    /// Seconds that it is good for; nil for one in the header, whose clock may differ by `clockSkewMax`.
    private let lifetime: Int64?

    private static let clockSkewMax: Int64 = 15 * 60 * 1_000
    /// A week, as S3 has it.
    private static let lifetimeMax: Int64 = 7 * 86_400

    /// - Throws: what is wrong with a request that says nothing usable of a signature.
    package init(of request: SignedRequest) throws(ObjectError) {
        // The query comes first: clients keep their `Bearer` header when they follow a redirect to a signed URL.
        if request.parameter("X-Amz-Algorithm") != nil {
            try self.init(queryOf: request)
        } else if let header = request.header("authorization") {
            try self.init(header: header, of: request)
        } else {
            throw ObjectError(.accessDenied, "The request is not signed.")
        }
    }

    private init(header: String, of request: SignedRequest) throws(ObjectError) {
        let algorithm = "AWS4-HMAC-SHA256"
        guard header.hasPrefix(algorithm) else {
            throw ObjectError(.invalidRequest, "The request must be signed with AWS4-HMAC-SHA256.")
        }
        var fields: [String: String] = [:]
        for part in header.dropFirst(algorithm.count).split(separator: ",") {
            let halves = part.split(separator: "=", maxSplits: 1)
            guard halves.count == 2 else { continue }
            fields[halves[0].filter { $0 != " " }] = String(halves[1])
        }
        guard let time = request.header("x-amz-date") else {
            throw ObjectError(.malformedAuthorization, "The X-Amz-Date header is missing.")
        }
        // Clients that sign nothing of the body may leave it out.
        let payload = request.header("x-amz-content-sha256") ?? "UNSIGNED-PAYLOAD"
        try self.init(
            credential: fields["Credential"], signedHeaders: fields["SignedHeaders"], signature: fields["Signature"],
            time: time, payload: payload, lifetime: nil)
    }

    private init(queryOf request: SignedRequest) throws(ObjectError) {
        guard request.parameter("X-Amz-Algorithm") == "AWS4-HMAC-SHA256",
            let lifetime = request.parameter("X-Amz-Expires").flatMap({ Int64($0) }),
            (1...Self.lifetimeMax).contains(lifetime)
        else {
            throw ObjectError(.malformedQuery, "X-Amz-Algorithm or X-Amz-Expires is missing or wrong.")
        }
        try self.init(
            credential: request.parameter("X-Amz-Credential"), signedHeaders: request.parameter("X-Amz-SignedHeaders"),
            signature: request.parameter("X-Amz-Signature"), time: request.parameter("X-Amz-Date") ?? "",
            payload: request.parameter("X-Amz-Content-Sha256") ?? request.header("x-amz-content-sha256")
                ?? "UNSIGNED-PAYLOAD",
            lifetime: lifetime)
    }

    private init(
        credential: String?, signedHeaders: String?, signature: String?, time: String, payload: String,
        lifetime: Int64?
    ) throws(ObjectError) {
        let parts = (credential ?? "").split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 5, let signedHeaders, let signature,
            let scope = SigningScope(time: time, region: parts[2]), parts[1] == scope.date, parts[3] == "s3",
            parts[4] == "aws4_request"
        else {
            throw ObjectError(
                .malformedAuthorization,
                "The signature must have a credential KEY/DATE/REGION/s3/aws4_request and a date.")
        }
        guard let kind = Payload(payload) else {
            throw ObjectError(.invalidRequest, "Unsupported X-Amz-Content-Sha256 value.")
        }
        let names = signedHeaders.split(separator: ";").map(String.init)
        guard names.contains("host") else {
            throw ObjectError(.malformedAuthorization, "The Host header must be signed.")
        }
        self.accessKey = parts[0]
        self.payload = kind
        self.payloadText = payload
        self.scope = scope
        self.signedHeaders = names
        self.signature = signature
        self.lifetime = lifetime
    }

    /// Compares the signature with the one that `secret` gives.
    ///
    /// - Returns: what the signatures of the body's chunks are made with.
    package func verify(
        _ request: SignedRequest, secret: String, at now: Timestamp
    ) throws(ObjectError) -> ChunkSigning {
        let age = now.milliseconds - (self.scope.timestamp?.milliseconds ?? 0)
        if let lifetime {
            guard age >= -Self.clockSkewMax else { throw ObjectError(.accessDenied, "The URL is not valid yet.") }
            guard age < lifetime * 1_000 else { throw ObjectError(.accessDenied, "The URL has expired.") }
        } else if abs(age) > Self.clockSkewMax {
            throw ObjectError(.clockSkewed, "The clocks differ by more than 15 minutes.")
        }
        let key = self.scope.key(secret)
        let canonical = request.canonical(signedHeaders: self.signedHeaders, payload: self.payloadText)
        let expected = self.scope.signature(of: canonical, key)
        guard Self.areEqual(expected, self.signature) else { throw ObjectError(.signatureMismatch) }
        return ChunkSigning(scope: self.scope, key: key, previous: expected)
    }

    /// Looks at every byte, wherever the first difference is.
    static func areEqual(_ left: String, _ right: String) -> Bool {
        ConstantTime.equal(Array(left.utf8), Array(right.utf8))
    }
}

extension SignedRequest {
    /// This request with an `Authorization` field. `x-amz-date` and `x-amz-content-sha256` must stand in it already.
    package func signed(accessKey: String, secret: String, at time: Timestamp, region: String) -> SignedRequest {
        let scope = SigningScope(time, region: region)
        let names = Set(self.headers.map(\.name)).sorted()
        let canonical = self.canonical(
            signedHeaders: names, payload: self.header("x-amz-content-sha256") ?? "UNSIGNED-PAYLOAD")
        let signature = scope.signature(of: canonical, scope.key(secret))
        let value =
            "AWS4-HMAC-SHA256 Credential=\(accessKey)/\(scope.text),SignedHeaders=\(names.joined(separator: ";"))"
            + ",Signature=\(signature)"
        return SignedRequest(
            method: self.method, path: self.path, query: self.query,
            headers: self.headers + [Item("authorization", value)])
    }

    /// Path and query of the same request, signed in its address.
    package func presigned(
        accessKey: String, secret: String, at time: Timestamp, region: String, seconds: Int64
    ) -> String {
        let scope = SigningScope(time, region: region)
        let names = Set(self.headers.map(\.name)).sorted()
        let query =
            self.query + [
                Item("X-Amz-Algorithm", "AWS4-HMAC-SHA256"), Item("X-Amz-Credential", "\(accessKey)/\(scope.text)"),
                Item("X-Amz-Date", scope.time), Item("X-Amz-Expires", "\(seconds)"),
                Item("X-Amz-SignedHeaders", names.joined(separator: ";")),
            ]
        let request = SignedRequest(method: self.method, path: self.path, query: query, headers: self.headers)
        let canonical = request.canonical(signedHeaders: names, payload: "UNSIGNED-PAYLOAD")
        let signature = scope.signature(of: canonical, scope.key(secret))
        let text = (query + [Item("X-Amz-Signature", signature)])
            .map { "\(PercentCode.encode($0.name))=\(PercentCode.encode($0.value))" }.joined(separator: "&")
        return PercentCode.encode(self.path, slash: false) + "?" + text
    }
}
