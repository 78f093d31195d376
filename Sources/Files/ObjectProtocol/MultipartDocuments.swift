import ChatModel
import ClusterModel
import Crypto
import JSON

/// The documents of a multipart upload, and the tags of what was uploaded.
package enum MultipartUpload {
    private static let namespace = "http://s3.amazonaws.com/doc/2006-03-01/"

    package static func begun(bucket: String, key: String, id: String) -> String {
        Self.document("InitiateMultipartUploadResult") { writer in
            writer.element("Bucket", bucket)
            writer.element("Key", key)
            writer.element("UploadId", id)
        }
    }

    package static func completed(bucket: String, key: String, location: String, tag: String) -> String {
        Self.document("CompleteMultipartUploadResult") { writer in
            writer.element("Location", location)
            writer.element("Bucket", bucket)
            writer.element("Key", key)
            writer.element("ETag", tag)
        }
    }

    package static func copied(tag: String, at time: Timestamp) -> String {
        Self.document("CopyObjectResult") { writer in
            writer.element("LastModified", CalendarTime(time).text)
            writer.element("ETag", tag)
        }
    }

    /// A page of the parts that have arrived.
    ///
    /// - Parameter pieces: by rising numbers.
    package static func parts(
        bucket: String, key: String, id: String, pieces: [FilePiece], after marker: UInt16, limit: Int,
        at time: Timestamp
    ) -> String {
        let rest = pieces.filter { $0.number > marker }
        let page = rest.prefix(limit)
        return Self.document("ListPartsResult") { writer in
            writer.element("Bucket", bucket)
            writer.element("Key", key)
            writer.element("UploadId", id)
            writer.element("PartNumberMarker", marker)
            writer.element("NextPartNumberMarker", page.last?.number ?? marker)
            writer.element("MaxParts", limit)
            writer.element("IsTruncated", page.count < rest.count)
            for piece in page {
                writer.element("Part") { writer in
                    writer.element("PartNumber", piece.number)
                    writer.element("LastModified", CalendarTime(time).text)
                    writer.element("ETag", Self.tag(of: piece))
                    writer.element("Size", piece.size)
                }
            }
        }
    }

    private static func document(_ name: String, _ content: (inout XMLWriter) -> Void) -> String {
        var writer = XMLWriter()
        writer.element(name, namespace: Self.namespace, content)
        return writer.text
    }

    // MARK: Tags

    /// An `ETag` as it stands in headers.
    package static func tag(of piece: FilePiece) -> String { "\"\(Hexadecimal.text(piece.tag))\"" }

    /// The MD5 of a single piece, else that of all their MD5s and how many there are, as S3 has it.
    package static func tag(of pieces: [FilePiece]) -> String {
        if pieces.count == 1 { return Self.tag(of: pieces[0]) }
        let hash = Hexadecimal.text(Insecure.MD5.hash(data: pieces.flatMap(\.tag)))
        return pieces.isEmpty ? "\"\(hash)\"" : "\"\(hash)-\(pieces.count)\""
    }
}

/// What a client names to complete a multipart upload.
package struct NamedPart: Sendable, Hashable {
    package let number: UInt16
    /// In quotes, as `MultipartUpload.tag(of:)` has it.
    package let tag: String

    /// Reads `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"…"</ETag></Part>…`. Other elements of a part
    /// are checksums, which were compared when it came.
    package static func list(in document: String) throws(ObjectError) -> [NamedPart] {
        guard document.contains("CompleteMultipartUpload") else { throw ObjectError(.malformedXML) }
        var parts: [NamedPart] = []
        for section in document.components(between: "<Part>", and: "</Part>") {
            guard let numberText = section.components(between: "<PartNumber>", and: "</PartNumber>").first,
                let number = UInt16(numberText.filter { !$0.isWhitespace }),
                (1...FilePiece.numberMax).contains(number),
                let tag = section.components(between: "<ETag>", and: "</ETag>").first
            else { throw ObjectError(.malformedXML) }
            guard parts.last.map({ $0.number < number }) ?? true else { throw ObjectError(.invalidPartOrder) }
            let hash = Self.unescaped(tag).filter { $0 != "\"" && !$0.isWhitespace }
            parts.append(NamedPart(number: number, tag: "\"\(hash)\""))
        }
        guard !parts.isEmpty else { throw ObjectError(.malformedXML, "The document lists no parts.") }
        return parts
    }

    /// An ETag has no other character that needs an escape than its quotes.
    private static func unescaped(_ text: Substring) -> Substring {
        for quote in ["&quot;", "&#34;", "&#x22;"] where text.hasPrefix(quote) && text.hasSuffix(quote) {
            return text.dropFirst(quote.count).dropLast(quote.count)
        }
        return text
    }
}

extension StringProtocol where SubSequence == Substring {
    /// The texts between each `start` and the next `end`.
    func components(between start: String, and end: String) -> [Substring] {
        var result: [Substring] = []
        var rest = self[self.startIndex...]
        while let from = rest.firstRange(of: start), let to = rest[from.upperBound...].firstRange(of: end) {
            result.append(rest[from.upperBound..<to.lowerBound])
            rest = rest[to.upperBound...]
        }
        return result
    }
}
