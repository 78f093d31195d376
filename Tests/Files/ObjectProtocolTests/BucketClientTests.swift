import ClientProtocol
import ClusterModel
import JSON
import Synchronization
import Testing

@testable import ObjectProtocol

/// Answers requests in turn, and the last answer from then on.
final class Script: ObjectTransport {
    let requests = Mutex<[ObjectRequest]>([])
    let answers: [Result<ObjectReply, BucketFailure>]

    init(_ answers: Result<ObjectReply, BucketFailure>...) { self.answers = answers }

    func send(
        _ request: ObjectRequest, bytesMax: Int, timeout: Duration
    ) async throws(BucketFailure) -> ObjectReply {
        let number = self.requests.withLock { requests in
            requests.append(request)
            return requests.count
        }
        return try self.answers[min(number, self.answers.count) - 1].get()
    }

    var count: Int { self.requests.withLock { $0.count } }
}

@Suite struct BucketClientTests {
    private static let bytes = Array("bytes".utf8)
    private static let sha256 = "277089d91c0bdf4f2e6862ba7e4a07605119431f5d13f726dd352b06f1b206a9"
    private static let md5 = "4b3a6218bb3e3a7303e8a171a60fcf92"

    private static func reply(_ status: Int, _ body: String = "", _ headers: [String: String] = [:]) -> ObjectReply {
        ObjectReply(status: status, headers: headers, body: Array(body.utf8))
    }

    private func client(
        _ script: Script, _ text: String = "s3://files/a/b", isPathStyle: Bool = true, retries: Bool = true
    ) throws
        -> BucketClient
    {
        let address = try #require(
            BucketAddress(text, endpoint: "https://store.test:9000", region: "here", isPathStyle: isPathStyle))
        var settings = BucketClientSettings()
        settings.callTimeout = retries ? .seconds(2) : .zero
        settings.firstPause = .milliseconds(10)
        return BucketClient(
            address: address,
            credentials: BucketCredentials(
                accessKey: SignatureTests.accessKey, secret: SignatureTests.secret, sessionToken: "lent"),
            transport: script, settings: settings, now: { SignatureTests.time })
    }

    @Test func `addresses are taken apart, and odd ones refused`() throws {
        let amazon = try #require(BucketAddress("s3://files", region: "eu-central-1"))
        #expect(amazon.origin == "https://files.s3.eu-central-1.amazonaws.com")
        #expect(amazon.path(of: "a") == "/a")
        let dotted = try #require(BucketAddress("s3://files.example", region: "cn-north-1"))
        #expect(dotted.origin == "https://s3.cn-north-1.amazonaws.com.cn")
        #expect(dotted.path(of: "a") == "/files.example/a")
        let own = try #require(BucketAddress("s3://files/a/b/", endpoint: "http://[::1]:9000", region: "x"))
        #expect(own.origin == "http://[::1]:9000")
        #expect(own.path(of: own.prefix + "c") == "/files/a/b/c")
        #expect("\(own)" == "s3://files/a/b")
        for text in [
            "", "files", "s3://", "s3://ab", "s3:///files", "s3://fi les", "s3://files/../other", "s3://files/ä",
        ] {
            #expect(BucketAddress(text, region: "x") == nil, "\(text)")
        }
    }

    @Test func `a listing starts after a key, and one that does not is refused`() async throws {
        let listing = """
            <ListBucketResult><Contents><Key>a/b/p/2</Key><LastModified>2026-01-31T09:30:00Z</LastModified>\
            <Size>1</Size></Contents></ListBucketResult>
            """
        let script = Script(.success(Self.reply(200, listing)))
        let client = try self.client(script, retries: false)
        #expect(try await client.list("p/", startingAfter: "p/1").objects.map(\.key) == ["a/b/p/2"])
        #expect(script.requests.withLock { $0[0].url }.contains("start-after=a%2Fb%2Fp%2F1"))
        await #expect(throws: BucketFailure.self) { try await client.list("p/", startingAfter: "p/2") }
    }

    @Test(arguments: [true, false])
    func `requests are signed as the other side wants it`(_ isPathStyle: Bool) async throws {
        let script = Script(.success(Self.reply(200, "<ListBucketResult></ListBucketResult>")))
        let client = try self.client(script, isPathStyle: isPathStyle)
        _ = try await client.list("c d/", after: "1+2/=")
        _ = try await client.get("key", sha256: Self.sha256, bytesMax: 10)
        for request in script.requests.withLock({ $0 }) {
            let host = isPathStyle ? "store.test:9000" : "files.store.test:9000"
            #expect(request.url.hasPrefix("https://\(host)/"))
            let target = String(request.url.dropFirst("https://\(host)".count))
            let signed = try #require(
                SignedRequest(method: request.method, target: target, headers: request.headers))
            #expect(signed.header("host") == host)
            #expect(signed.header("x-amz-security-token") == "lent")
            let signature = try RequestSignature(of: signed)
            #expect(signature.accessKey == SignatureTests.accessKey)
            _ = try signature.verify(signed, secret: SignatureTests.secret, at: SignatureTests.time)
        }
    }

    @Test func `what may pass is tried again, for a bounded time`() async throws {
        let slow = Self.reply(503, "<Error><Code>SlowDown</Code><Message>Reduce your rate</Message></Error>")
        let script = Script(.failure(.unreachable("reset")), .success(slow), .success(Self.reply(200, "bytes")))
        #expect(try await self.client(script).get("key", sha256: Self.sha256, bytesMax: 10) == .found(Self.bytes))
        #expect(script.count == 3)

        let never = Script(.success(slow))
        await #expect(throws: BucketFailure.busy("503 SlowDown: Reduce your rate")) {
            try await self.client(never).put([1], sha256: SignatureTests.empty, at: "key")
        }
        // The pauses double from at least 5 ms, so at most eight fit into the two seconds.
        #expect((3...9).contains(never.count))
    }

    @Test func `what will not pass is told at once`() async throws {
        for (status, code, expected) in [
            (404, "NoSuchBucket", "no_such_bucket"), (403, "InvalidAccessKeyId", "wrong_credentials"),
            (403, "SignatureDoesNotMatch", "wrong_credentials"), (400, "ExpiredToken", "wrong_credentials"),
            (403, "AccessDenied", "access_denied"), (403, "RequestTimeTooSkewed", "clock_skewed"),
            (301, "PermanentRedirect", "wrong_region"), (400, "AuthorizationHeaderMalformed", "wrong_region"),
            (507, "", "storage_full"), (400, "InvalidArgument", "refused"),
        ] {
            let script = Script(.success(Self.reply(status, "<Error><Code>\(code)</Code></Error>")))
            let client = try self.client(script)
            do throws(BucketFailure) {
                _ = try await client.list("")
                Issue.record("\(status) \(code) passes")
            } catch {
                #expect(error.code == expected)
            }
            #expect(script.count == 1)
        }
        let named = Script(
            .success(Self.reply(400, "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu</Region></Error>")))
        await #expect(throws: BucketFailure.wrongRegion("eu")) { try await self.client(named).list("") }
    }

    @Test func `a missing object is none, and a missing bucket is an error`() async throws {
        let none = Script(.success(Self.reply(404, "<Error><Code>NoSuchKey</Code></Error>")))
        #expect(try await self.client(none).get("key", sha256: Self.sha256, bytesMax: 10) == .missing)
        let gone = Script(.success(Self.reply(404, "<Error><Code>NoSuchBucket</Code></Error>")))
        await #expect(throws: BucketFailure.noSuchBucket("files")) {
            try await self.client(gone).get("key", sha256: Self.sha256, bytesMax: 10)
        }
    }

    private static func listing(_ key: String? = nil, size: Int = 5, next: String? = nil) -> ObjectReply {
        let object = key.map {
            "<Contents><Key>\($0)</Key><LastModified>2026-01-31T09:30:00Z</LastModified><Size>\(size)</Size></Contents>"
        }
        let more = next.map { "<IsTruncated>true</IsTruncated><NextContinuationToken>\($0)</NextContinuationToken>" }
        return Self.reply(200, "<ListBucketResult>\(more ?? "")\(object ?? "")</ListBucketResult>")
    }

    @Test(arguments: [
        Self.reply(404, "404 page not found"), Self.reply(200), Self.reply(202),
        Self.reply(200, "login", ["etag": "\"5-1\"", "content-length": "5"]),
        Self.reply(302, "", ["location": "/login"]),
    ])
    func `a proxy's response is a temporary failure of every operation`(_ reply: ObjectReply) async throws {
        let client = try self.client(Script(.success(reply)), retries: false)
        let operations: [() async throws -> Void] = [
            { try await client.put(Self.bytes, sha256: Self.sha256, at: "key") },
            { _ = try await client.get("key", sha256: Self.sha256, bytesMax: 10) },
            { _ = try await client.object(at: "key") },
            { try await client.remove("key") },
            { _ = try await client.list("") },
        ]
        for operation in operations {
            let failure = await #expect(throws: BucketFailure.self) { try await operation() }
            #expect(failure?.code == "unreachable")
        }
    }

    @Test(arguments: [
        (["etag": "\"\(Self.md5)\""], ["PUT"]),
        (["etag": "\"other\"", "x-amz-server-side-encryption": "aws:kms"], ["PUT"]),
        (["etag": "\"other\""], ["PUT", "GET"]), ([:], ["PUT", "GET"]),
    ])
    func `an upload is read back unless the response confirms it`(
        _ headers: [String: String], _ methods: [String]
    ) async throws {
        let script = Script(.success(Self.reply(200, "", headers)), .success(Self.reply(200, "bytes")))
        try await self.client(script).put(Self.bytes, sha256: Self.sha256, at: "key")
        let requests = script.requests.withLock { $0 }
        #expect(requests.map(\.method) == methods)
        #expect(requests[0].headers.first { $0.name == "content-md5" }?.value == "SzpiGLs+OnMD6KFxpg/Pkg==")
    }

    @Test func `the listing tells a missing or corrupt object from a damaged response`() async throws {
        func get(_ reply: ObjectReply, _ listing: ObjectReply) async throws -> StoredObject {
            try await self.client(Script(.success(reply), .success(listing)), retries: false)
                .get("key", sha256: Self.sha256, bytesMax: 10)
        }
        #expect(try await get(Self.reply(404), Self.listing()) == .missing)
        #expect(try await get(Self.reply(200, "bites"), Self.listing("a/b/key")) == .corrupt)
        await #expect(throws: BucketFailure.self) { try await get(Self.reply(404), Self.listing("a/b/key")) }
        await #expect(throws: BucketFailure.self) { try await get(Self.reply(200, "byt"), Self.listing("a/b/key")) }
    }

    @Test func `a listing of another request is refused`() async throws {
        let foreign = try self.client(Script(.success(Self.listing("a/b/other"))), retries: false)
        await #expect(throws: BucketFailure.self) { try await foreign.object(at: "key") }
        let repeated = try self.client(Script(.success(Self.listing("a/b/key", next: "2"))), retries: false)
        #expect(try await repeated.list("").next == "2")
        await #expect(throws: BucketFailure.self) { try await repeated.list("", after: "2") }
    }

    @Test func `listings are read whole or not at all`() async throws {
        let document = """
            <?xml version="1.0"?><ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Name>files</Name>\
            <IsTruncated>true</IsTruncated><NextContinuationToken>a&amp;b</NextContinuationToken><Contents>\
            <Key>a/b/1</Key><LastModified>2026-01-31T09:30:00.125Z</LastModified><ETag>&quot;e&quot;</ETag>\
            <Size>5</Size></Contents></ListBucketResult>
            """
        let listing = try #require(BucketListing(document))
        #expect(listing.next == "a&b")
        let time = try #require(CalendarTime("2026-01-31T09:30:00.125Z")).timestamp
        #expect(listing.objects == [ListedObject(key: "a/b/1", size: 5, modifiedAt: time)])
        #expect(BucketListing(String(document.dropLast(10))) == nil)
        #expect(BucketListing(document.replacing("<Size>5</Size>", with: "")) == nil)
        #expect(BucketListing(document.replacing("a&amp;b", with: "")) == nil)
    }
}
