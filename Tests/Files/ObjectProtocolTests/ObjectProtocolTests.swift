import ChatModel
import ClusterModel
import Testing

@testable import ObjectProtocol

@Suite struct ObjectProtocolTests {
    /// The check values of the catalogue of parametrised CRCs, and of FIPS 180.
    @Test(arguments: [
        (ChecksumKind.crc32, "y/Q5Jg=="), (.crc32c, "4waSgw=="), (.crc64nvme, "rosUhgp5mIg="),
        (.sha1, "98O8HYCOBHMq32eZZczDTKeuNEE="), (.sha256, "FeKw08M4keuw8e9gnsQZQgwg4yDOlMZfvIwzEkSOsiU="),
        (.md5, "JfnnlDI7RTiF9RgfG2JNCw=="),
    ])
    func `checksums of 123456789 are the published ones`(kind: ChecksumKind, expected: String) {
        for cut in 0...9 {
            var checksum = ObjectChecksum(kind)
            let bytes = Array("123456789".utf8)
            checksum.update(Array(bytes[..<cut]))
            checksum.update(Array(bytes[cut...]))
            #expect(checksum.text == expected, "cut at \(cut)")
        }
    }

    @Test func `an access key is its grant, and nothing else is one`() throws {
        let actor = Principal(user: UserID(high: 1, low: 2), role: .moderator, session: SessionID(high: 3, low: .max))
        for purpose in FileGrant.Purpose.allCases {
            let grant = FileGrant(
                purpose, FileID(high: .max, low: 5), for: actor, until: Timestamp(milliseconds: 1_800_000_000_999))
            #expect(grant.expiresAt == Timestamp(milliseconds: 1_800_000_000_000))
            #expect(FileGrant(accessKey: grant.accessKey) == grant)
            #expect(grant.accessKey.utf8.count <= 128)
        }
        let key = FileGrant(.read, FileID(high: 1, low: 5), for: actor, until: .zero).accessKey
        for wrong in ["", "AKIAIOSFODNN7EXAMPLE", "x" + key.dropFirst(), "r9" + key.dropFirst(2), key + "!"] {
            #expect(FileGrant(accessKey: String(wrong)) == nil, "\(wrong)")
        }
    }

    @Test func `every key has a secret of its own, the same on all nodes of a cluster`() {
        func keys(_ byte: UInt8) -> FileAccessKeys {
            FileAccessKeys(
                ClusterSecrets(tokenSigningKey: [], tokenKeyID: "", macKey: Array(repeating: byte, count: 32)))
        }
        #expect(keys(1).secret(of: "a") == keys(1).secret(of: "a"))
        #expect(keys(1).secret(of: "a") != keys(1).secret(of: "b"))
        #expect(keys(1).secret(of: "a") != keys(2).secret(of: "a"))
    }

    @Test func `the parts that a client names are read`() throws {
        let text = """
            <?xml version="1.0"?><CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
            <Part><ETag>"aa"</ETag><PartNumber>1</PartNumber><ChecksumCRC32>y/Q5Jg==</ChecksumCRC32></Part>
            <Part><PartNumber> 3 </PartNumber><ETag>&quot;bb&quot;</ETag></Part></CompleteMultipartUpload>
            """
        #expect(try NamedPart.list(in: text) == [.init(number: 1, tag: "\"aa\""), .init(number: 3, tag: "\"bb\"")])
    }

    @Test(arguments: [
        ("", ObjectError.Code.malformedXML), ("<CompleteMultipartUpload/>", .malformedXML),
        ("<CompleteMultipartUpload><Part><PartNumber>0</PartNumber><ETag>a</ETag></Part>", .malformedXML),
        ("<CompleteMultipartUpload><Part><PartNumber>1</PartNumber></Part>", .malformedXML),
        (
            "<CompleteMultipartUpload><Part><PartNumber>2</PartNumber><ETag>a</ETag></Part>"
                + "<Part><PartNumber>2</PartNumber><ETag>a</ETag></Part>", .invalidPartOrder
        ),
    ])
    func `a list of parts that is none is refused`(text: String, code: ObjectError.Code) {
        do throws(ObjectError) {
            _ = try NamedPart.list(in: text)
            Issue.record("it was taken")
        } catch {
            #expect(error.code == code)
        }
    }

    @Test func `parts are listed by pages`() {
        let pieces = (1...5).map { FilePiece(number: $0, tag: [UInt8($0)], chunks: [.init(digest: .zero, size: 7)]) }
        func page(after marker: UInt16) -> String {
            MultipartUpload.parts(
                bucket: "files", key: "<&>", id: "u", pieces: pieces, after: marker, limit: 2, at: .zero)
        }
        #expect(page(after: 1).contains("<IsTruncated>true</IsTruncated>"))
        #expect(page(after: 1).contains("<NextPartNumberMarker>3</NextPartNumberMarker>"))
        #expect(page(after: 1).contains("<PartNumber>2</PartNumber>") && page(after: 1).contains("<Size>7</Size>"))
        #expect(page(after: 1).contains("<Key>&lt;&amp;&gt;</Key>"))
        #expect(page(after: 3).contains("<IsTruncated>false</IsTruncated>"))
    }

    @Test func `tags are those of S3`() {
        let one = FilePiece(number: 1, tag: [0xAB, 0x01], chunks: [])
        #expect(MultipartUpload.tag(of: [one]) == "\"ab01\"")
        #expect(MultipartUpload.tag(of: []) == "\"d41d8cd98f00b204e9800998ecf8427e\"")
        #expect(MultipartUpload.tag(of: [one, one]).hasSuffix("-2\""))
    }
}
