import ClientProtocol
import ClusterModel
import JSON
import Testing

@testable import ObjectProtocol

/// The examples of "Authenticating Requests (AWS Signature Version 4)" in Amazon's reference of S3.
@Suite struct SignatureTests {
    typealias Item = SignedRequest.Item

    static let accessKey = "AKIAIOSFODNN7EXAMPLE"
    static let secret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"
    static let time = CalendarTime("2013-05-24T00:00:00Z")?.timestamp ?? .zero
    static let empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

    struct Example: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let method: String
        let path: String
        var query: [Item] = []
        var headers: [Item] = []
        var payload = SignatureTests.empty
        let signature: String
    }

    static let examples = [
        Example(
            testDescription: "GET of a range", method: "GET", path: "/test.txt", headers: [Item("range", "bytes=0-9")],
            signature: "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"),
        Example(
            testDescription: "PUT", method: "PUT", path: "/test$file.text",
            headers: [
                Item("date", "Fri, 24 May 2013 00:00:00 GMT"), Item("x-amz-storage-class", "REDUCED_REDUNDANCY"),
            ],
            payload: "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072",
            signature: "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"),
        Example(
            testDescription: "GET with a parameter without a value", method: "GET", path: "/",
            query: [Item("lifecycle", "")],
            signature: "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"),
        Example(
            testDescription: "GET with parameters", method: "GET", path: "/",
            query: [Item("prefix", "J"), Item("max-keys", "2")],
            signature: "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"),
    ]

    static func signed(_ example: Example) -> SignedRequest {
        SignedRequest(
            method: example.method, path: example.path, query: example.query,
            headers: example.headers + [
                Item("host", "examplebucket.s3.amazonaws.com"), Item("x-amz-content-sha256", example.payload),
                Item("x-amz-date", "20130524T000000Z"),
            ]
        ).signed(accessKey: Self.accessKey, secret: Self.secret, at: Self.time, region: "us-east-1")
    }

    @Test(arguments: examples)
    func `a request is signed as in Amazon's examples, and verified`(_ example: Example) throws {
        let request = Self.signed(example)
        #expect(request.header("authorization")?.hasSuffix("Signature=\(example.signature)") == true)
        let signature = try RequestSignature(of: request)
        #expect(signature.accessKey == Self.accessKey && signature.payload == .hash(example.payload))
        _ = try signature.verify(request, secret: Self.secret, at: Self.time.advanced(byMilliseconds: 60_000))
    }

    @Test func `an address is signed as in Amazon's example, and good until its end`() throws {
        let request = SignedRequest(
            method: "GET", path: "/test.txt", query: [], headers: [Item("host", "examplebucket.s3.amazonaws.com")])
        let target = request.presigned(
            accessKey: Self.accessKey, secret: Self.secret, at: Self.time, region: "us-east-1", seconds: 86_400)
        #expect(target.hasSuffix("=aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404"))
        let asked = try #require(SignedRequest(method: "GET", target: target, headers: request.headers))
        let signature = try RequestSignature(of: asked)
        _ = try signature.verify(asked, secret: Self.secret, at: Self.time.advanced(byMilliseconds: 86_399_999))
        #expect(throws: ObjectError(.accessDenied, "The URL has expired.")) {
            _ = try signature.verify(asked, secret: Self.secret, at: Self.time.advanced(byMilliseconds: 86_400_000))
        }
    }

    @Test func `whatever of a request was signed can not be changed`() throws {
        let request = Self.signed(Self.examples[0])
        func check(_ request: SignedRequest, secret: String = Self.secret, at time: Timestamp = Self.time) throws {
            _ = try RequestSignature(of: request).verify(request, secret: secret, at: time)
        }
        let range = request.headers.map { $0.name == "range" ? Item("range", "bytes=0-99") : $0 }
        for changed in [
            SignedRequest(method: "PUT", path: request.path, query: [], headers: request.headers),
            SignedRequest(method: "GET", path: "/other.txt", query: [], headers: request.headers),
            SignedRequest(method: "GET", path: request.path, query: [Item("a", "b")], headers: request.headers),
            SignedRequest(method: "GET", path: request.path, query: [], headers: range),
        ] {
            #expect(throws: ObjectError(.signatureMismatch)) { try check(changed) }
        }
        #expect(throws: ObjectError(.signatureMismatch)) { try check(request, secret: "another") }
        #expect(throws: ObjectError(.clockSkewed, "The clocks differ by more than 15 minutes.")) {
            try check(request, at: Self.time.advanced(byMilliseconds: 901_000))
        }
    }

    @Test func `a request without a usable signature says what is missing`() {
        func code(_ headers: [Item], _ query: [Item] = []) -> ObjectError.Code? {
            let request = SignedRequest(method: "GET", path: "/", query: query, headers: headers)
            do throws(ObjectError) {
                _ = try RequestSignature(of: request)
                return nil
            } catch { return error.code }
        }
        let credential = "Credential=a/20130524/r/s3/aws4_request"
        let date = Item("x-amz-date", "20130524T000000Z")
        #expect(code([]) == .accessDenied)
        #expect(code([Item("authorization", "AWS a:b")]) == .invalidRequest)
        #expect(code([Item("authorization", "AWS4-HMAC-SHA256 \(credential)")]) == .malformedAuthorization)
        #expect(code([Item("authorization", "AWS4-HMAC-SHA256 \(credential)"), date]) == .malformedAuthorization)
        let unhosted = "AWS4-HMAC-SHA256 \(credential), SignedHeaders=range, Signature=0"
        #expect(code([Item("authorization", unhosted), date]) == .malformedAuthorization)
        #expect(code([], [Item("X-Amz-Algorithm", "AWS4-HMAC-SHA256")]) == .malformedQuery)
        #expect(SignedRequest(method: "GET", target: "/%zz", headers: []) == nil)
    }
}
