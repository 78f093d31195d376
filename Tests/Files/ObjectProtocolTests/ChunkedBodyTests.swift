import ClusterModel
import Testing

@testable import ObjectProtocol

@Suite struct ChunkedBodyTests {
    typealias Item = SignedRequest.Item

    /// Amazon's example: 65 KiB of the letter a in chunks of 64 KiB.
    private static func signing(payload: String, _ more: [Item]) throws -> ChunkSigning {
        let request = SignedRequest(
            method: "PUT", path: "/examplebucket/chunkObject.txt", query: [],
            headers: more + [
                Item("host", "s3.amazonaws.com"), Item("x-amz-date", "20130524T000000Z"),
                Item("x-amz-storage-class", "REDUCED_REDUNDANCY"), Item("x-amz-content-sha256", payload),
                Item("content-encoding", "aws-chunked"), Item("x-amz-decoded-content-length", "66560"),
            ]
        ).signed(
            accessKey: SignatureTests.accessKey, secret: SignatureTests.secret, at: SignatureTests.time,
            region: "us-east-1")
        return try RequestSignature(of: request).verify(
            request, secret: SignatureTests.secret, at: SignatureTests.time)
    }

    private static func body(_ signatures: [String], trailer: String = "") -> [UInt8] {
        var body: [UInt8] = []
        for (size, signature) in zip([65_536, 1_024, 0], signatures) {
            body += Array("\(String(size, radix: 16));chunk-signature=\(signature)\r\n".utf8)
            body += Array(repeating: UInt8(ascii: "a"), count: size)
            if size > 0 { body += Array("\r\n".utf8) }
        }
        return body + Array("\(trailer)\r\n".utf8)
    }

    private static let signatures = [
        "ad80c730a21e5b8d04586a2213dd63b9a0e99e0e2307b0ade35a65485a288648",
        "0055627c9e194cb4542bae2aa5492e3c1575bbb81b612b7d234b86a503ef5497",
        "b6c6ea8a5354eaf15b3cb7646744f4275b71ea724fed81ceb9323e279d449df9",
    ]

    /// However the bytes are cut on their way.
    private static func decode(
        _ bytes: [UInt8], _ signing: ChunkSigning?, step: Int = 1_000
    ) throws -> (bytes: [UInt8], body: ChunkedBody) {
        var body = ChunkedBody(signing: signing)
        var output: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: step) {
            try body.decode(Array(bytes[start..<min(start + step, bytes.count)]), into: &output)
        }
        return (output, body)
    }

    @Test func `signed chunks are as in Amazon's example`() throws {
        let signing = try Self.signing(payload: "STREAMING-AWS4-HMAC-SHA256-PAYLOAD", [Item("content-length", "66824")])
        let (bytes, body) = try Self.decode(Self.body(Self.signatures), signing)
        #expect(bytes == Array(repeating: UInt8(ascii: "a"), count: 66_560))
        #expect(body.isComplete)
        var wrong = Self.body(Self.signatures)
        wrong[70_000 - 4_000] = UInt8(ascii: "b")
        #expect(throws: ObjectError(.signatureMismatch, "The signature of a chunk does not match.")) {
            _ = try Self.decode(wrong, signing)
        }
    }

    @Test func `a signed trailer is as in Amazon's example`() throws {
        let signing = try Self.signing(
            payload: "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER", [Item("x-amz-trailer", "x-amz-checksum-crc32c")])
        let signatures = [
            "b474d8862b1487a5145d686f57f013e54db672cee1c953b3010fb58501ef5aa2",
            "1c1344b170168f8e65b41376b44b20fe354e373826ccbbe2c1d40a8cae51e5c7",
            "2ca2aba2005185cf7159c6277faf83795951dd77a3a99e6e65d5c9f85863f992",
        ]
        let checksum = "x-amz-checksum-crc32c:sOO8/Q==\r\n"
        let signature = "x-amz-trailer-signature:d81f82fc3505edab99d459891051a732e8730629a2e4a59689829ca17fe2e435\r\n"
        let (bytes, body) = try Self.decode(Self.body(signatures, trailer: checksum + signature), signing)
        #expect(body.isComplete && body.trailer == ["x-amz-checksum-crc32c": "sOO8/Q=="])
        var crc = ObjectChecksum(.crc32c)
        crc.update(bytes)
        #expect(crc.text == "sOO8/Q==")
        #expect(throws: ObjectError.self) { _ = try Self.decode(Self.body(signatures, trailer: checksum), signing) }
    }

    @Test(arguments: [1, 2, 7, 1_000])
    func `an unsigned body gives its bytes and trailer however it is cut`(step: Int) throws {
        let text = "5\r\nhello\r\n6\r\n world\r\n0\r\nX-Amz-Checksum-Crc32: DUoRhQ==\r\n\r\n"
        let (bytes, body) = try Self.decode(Array(text.utf8), nil, step: step)
        #expect(String(decoding: bytes, as: UTF8.self) == "hello world")
        #expect(body.isComplete && body.trailer == ["x-amz-checksum-crc32": "DUoRhQ=="])
        var crc = ObjectChecksum(.crc32)
        crc.update(bytes)
        #expect(crc.text == "DUoRhQ==")
    }

    @Test(arguments: ["x\r\n", "5\nhello", "5\r\nhelloo\r\n", "fffffffff\r\n", "0\r\n\r\nmore", "0\r\nfield\r\n"])
    func `what is no aws-chunked body is refused`(text: String) {
        #expect(throws: ObjectError.self) { _ = try Self.decode(Array(text.utf8), nil) }
    }

    @Test func `a body that ends early is not complete`() throws {
        #expect(try !Self.decode(Array("5\r\nhel".utf8), nil).body.isComplete)
        #expect(try !Self.decode(Array("5\r\nhello\r\n0\r\n".utf8), nil).body.isComplete)
    }
}
