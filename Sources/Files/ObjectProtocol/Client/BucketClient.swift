import ClusterModel

package struct BucketClientSettings: Sendable {
    /// Of one attempt.
    package var attemptTimeout: Duration = .seconds(4)
    /// Of all attempts of one call.
    package var callTimeout: Duration = .seconds(8)
    /// Before the second attempt; it doubles with each.
    package var firstPause: Duration = .milliseconds(100)

    package init() {}
}

/// The few operations of S3 that chunks need. What may succeed in a moment is tried again, with growing pauses.
package struct BucketClient: Sendable {
    package let address: BucketAddress
    private let credentials: BucketCredentials
    private let transport: any ObjectTransport
    private let settings: BucketClientSettings
    private let now: @Sendable () -> Timestamp

    /// SHA-256 of nothing.
    private static let emptyHash = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
    /// Of a listing and of a document that says what is wrong. A thousand keys take some 400 KiB.
    private static let documentBytesMax = 4 << 20

    package init(
        address: BucketAddress, credentials: BucketCredentials, transport: any ObjectTransport,
        settings: BucketClientSettings = BucketClientSettings(), now: @escaping @Sendable () -> Timestamp
    ) {
        self.address = address
        self.credentials = credentials
        self.transport = transport
        self.settings = settings
        self.now = now
    }

    /// - Parameter sha256: of the bytes, in hexadecimal. It is signed, so that the service refuses bytes that changed on the way.
    package func put(_ bytes: [UInt8], sha256: String, at key: String) async throws(BucketFailure) {
        _ = try await self.ask("PUT", key, body: bytes, sha256: sha256)
    }

    /// - Returns: nil for an object that is not there.
    package func get(_ key: String, bytesMax: Int) async throws(BucketFailure) -> [UInt8]? {
        try await self.ask("GET", key, bytesMax: max(bytesMax, 64 << 10))?.body
    }

    /// - Returns: nil for an object that is not there.
    package func size(of key: String) async throws(BucketFailure) -> Int? {
        try await self.ask("HEAD", key)?.headers["content-length"].flatMap { Int($0) }
    }

    /// One that is not there is removed, too.
    package func remove(_ key: String) async throws(BucketFailure) { _ = try await self.ask("DELETE", key) }

    /// - Parameters:
    ///   - prefix: of the keys, the address's own before it.
    ///   - token: of the page before.
    package func list(
        _ prefix: String, after token: String? = nil, limit: Int = 1_000
    ) async throws(BucketFailure) -> BucketListing {
        var query = [
            SignedRequest.Item("list-type", "2"), SignedRequest.Item("max-keys", "\(limit)"),
            SignedRequest.Item("prefix", self.address.prefix + prefix),
        ]
        if let token { query.append(SignedRequest.Item("continuation-token", token)) }
        let reply = try await self.ask("GET", nil, query: query)
        guard let listing = reply.flatMap({ BucketListing(String(decoding: $0.body, as: UTF8.self)) }) else {
            throw .refused("its answer is no listing of a bucket")
        }
        return listing
    }

    // MARK: Requests

    /// - Parameter key: behind the address's prefix; nil for the bucket.
    /// - Returns: nil for an object that is not there.
    private func ask(
        _ method: String, _ key: String?, query: [SignedRequest.Item] = [], body: [UInt8] = [],
        sha256: String = Self.emptyHash, bytesMax: Int = Self.documentBytesMax
    ) async throws(BucketFailure) -> ObjectReply? {
        let path = self.address.path(of: key.map { self.address.prefix + $0 } ?? "")
        let end = ContinuousClock.now + self.settings.callTimeout
        var pause = self.settings.firstPause
        while true {
            let failure: BucketFailure
            do throws(BucketFailure) {
                let reply = try await self.transport.send(
                    self.signed(method, path, query, body, sha256), bytesMax: bytesMax,
                    timeout: min(self.settings.attemptTimeout, end - .now))
                if 200..<300 ~= reply.status { return reply }
                failure = BucketFailure(reply, bucket: self.address.bucket)
                // An answer to HEAD has no document that tells the key from the bucket.
                if reply.status == 404, key != nil, !failure.isBucketMissing { return nil }
            } catch {
                failure = error
            }
            // Many callers that failed together do not come back together.
            let wait = pause * Double.random(in: 0.5...1)
            guard failure.isPassing, .now + wait < end else { throw failure }
            do { try await Task.sleep(for: wait) } catch { throw failure }
            pause *= 2
        }
    }

    private func signed(
        _ method: String, _ path: String, _ query: [SignedRequest.Item], _ body: [UInt8], _ sha256: String
    ) -> ObjectRequest {
        let time = self.now()
        let region = self.address.region
        var headers = [
            SignedRequest.Item("host", self.address.host), SignedRequest.Item("x-amz-content-sha256", sha256),
            SignedRequest.Item("x-amz-date", SigningScope(time, region: region).time),
        ]
        if let token = self.credentials.sessionToken {
            headers.append(SignedRequest.Item("x-amz-security-token", token))
        }
        let request = SignedRequest(method: method, path: path, query: query, headers: headers)
            .signed(accessKey: self.credentials.accessKey, secret: self.credentials.secret, at: time, region: region)
        let parameters = query.map { "\(PercentCode.encode($0.name))=\(PercentCode.encode($0.value))" }
        let target = PercentCode.encode(path, slash: false) + (query.isEmpty ? "" : "?")
        return ObjectRequest(
            method: method, url: self.address.origin + target + parameters.joined(separator: "&"),
            headers: request.headers, body: body)
    }
}

extension BucketFailure {
    fileprivate var isBucketMissing: Bool {
        guard case .noSuchBucket = self else { return false }
        return true
    }
}
