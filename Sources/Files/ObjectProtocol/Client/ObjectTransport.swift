/// A signed request to an object store.
package struct ObjectRequest: Sendable {
    package let method: String
    package let url: String
    package let headers: [SignedRequest.Item]
    package let body: [UInt8]
}

package struct ObjectReply: Sendable {
    package let status: Int
    /// Names in lower case.
    package let headers: [String: String]
    package let body: [UInt8]

    package init(status: Int, headers: [String: String] = [:], body: [UInt8] = []) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}

/// Carries requests to an object store; one attempt each, and no redirects.
package protocol ObjectTransport: Sendable {
    /// - Parameters:
    ///   - bytesMax: a longer response is a failure.
    ///   - timeout: how long the request may go without progress, until the end of the response's body.
    func send(
        _ request: ObjectRequest, bytesMax: Int, timeout: Duration
    ) async throws(BucketFailure) -> ObjectReply
}
