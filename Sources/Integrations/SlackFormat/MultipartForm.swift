/// Reads `multipart/form-data` (RFC 7578).
package struct MultipartForm: Sendable {
    package struct Part: Sendable {
        package let name: String
        package let charset: String?
        package let content: ArraySlice<UInt8>
    }

    /// A line feed, two hyphens and the boundary. Forms written by hand may lack the carriage return.
    let delimiter: [UInt8]

    private static let boundaryBytesMax = 200
    private static let partsMax = 100
    private static let headBytesMax = 8_192

    /// - Returns: nil for another content type, and for one without a usable boundary.
    package init?(contentType: String) {
        guard contentType.lowercased().hasPrefix("multipart/"),
            let boundary = Self.parameter("boundary", in: contentType[...]),
            (1...Self.boundaryBytesMax).contains(boundary.utf8.count), !boundary.utf8.contains(0x0A)
        else { return nil }
        self.delimiter = Array("\n--\(boundary)".utf8)
    }

    /// The first 100 parts that are complete.
    package func parts(of body: [UInt8]) -> [Part] {
        let body = [0x0A] + body
        var parts: [Part] = []
        var rest = body[...]
        while parts.count < Self.partsMax, let head = self.nextHead(in: rest),
            let end = self.nextDelimiter(in: rest[head.end...])
        {
            let content = rest[head.end..<end]
            parts.append(
                Part(name: head.name, charset: head.charset, content: content.dropLast(content.last == 0x0D ? 1 : 0)))
            rest = rest[end...]
        }
        return parts
    }

    struct Head {
        var name = ""
        var charset: String?
        var isFile = false
        /// The index of the content's first byte.
        var end = 0
    }

    /// The header fields after the next delimiter; nil if they are incomplete or too long.
    func nextHead(in bytes: ArraySlice<UInt8>) -> Head? {
        guard let start = self.nextDelimiter(in: bytes) else { return nil }
        var rest = bytes[(start + self.delimiter.count)...].prefix(Self.headBytesMax)
        var head = Head()
        var isFirstLine = true
        while let end = rest.firstIndex(of: 0x0A) {
            let line = rest[..<end].dropLast(rest[..<end].last == 0x0D ? 1 : 0)
            rest = rest[(end + 1)...]
            head.end = end + 1
            if line.isEmpty, !isFirstLine { return head }
            isFirstLine = false
            let field = String(decoding: line, as: UTF8.self)[...]
            if field.prefix(20).lowercased() == "content-disposition:" {
                head.name = Self.parameter("name", in: field) ?? ""
                head.isFile = (Self.parameter("filename", in: field) ?? Self.parameter("filename*", in: field)) != nil
            } else if field.prefix(13).lowercased() == "content-type:" {
                head.charset = Self.parameter("charset", in: field)
            }
        }
        return nil
    }

    /// Linear, because the delimiter has a line feed only at its start.
    func nextDelimiter(in bytes: ArraySlice<UInt8>) -> Int? {
        var rest = bytes
        while let start = rest.firstIndex(of: 0x0A) {
            if rest[start...].starts(with: self.delimiter) {
                let after = rest[(start + self.delimiter.count)...]
                if after.first.map({ $0 <= 0x20 }) == true || after.starts(with: "--".utf8) { return start }
            }
            rest = rest[(start + 1)...]
        }
        return nil
    }

    /// A parameter of a header field, without its quotes.
    static func parameter(_ name: String, in field: Substring) -> String? {
        for item in field.utf8.split(separator: UInt8(ascii: ";")).dropFirst() {
            guard let equals = item.firstIndex(of: UInt8(ascii: "=")),
                String(decoding: item[..<equals].filter { $0 > 0x20 }, as: UTF8.self).lowercased() == name
            else { continue }
            var value = item[equals...].dropFirst().drop { $0 <= 0x20 }
            while value.last.map({ $0 <= 0x20 }) == true { value = value.dropLast() }
            let isQuoted = value.count >= 2 && value.first == UInt8(ascii: "\"") && value.last == UInt8(ascii: "\"")
            return String(decoding: isQuoted ? value.dropFirst().dropLast() : value, as: UTF8.self)
        }
        return nil
    }
}

/// Extracts a file of known size from a multipart form that arrives in pieces. It buffers only the form's framing.
package struct MultipartFile: Sendable {
    package struct Invalid: Error, Equatable {
        package let detail: String
    }

    private let form: MultipartForm
    private let size: UInt64
    /// The bytes before the file, and later those after it.
    private var framing: [UInt8] = [0x0A]
    /// nil until the file starts.
    private var remaining: UInt64?

    private static let framingBytesMax = 16_384

    package init(in form: MultipartForm, size: UInt64) {
        self.form = form
        self.size = size
    }

    /// - Returns: the bytes that belong to the file.
    package mutating func take(_ bytes: [UInt8]) throws(Invalid) -> ArraySlice<UInt8> {
        var bytes = bytes[...]
        if self.remaining == nil {
            self.framing += bytes
            // Headers end with a line feed. Searching only then keeps a trickle of single bytes cheap.
            guard let start = bytes.contains(0x0A) ? self.fileStart() : nil else {
                if self.framing.count > Self.framingBytesMax { throw Self.noFile }
                return []
            }
            (bytes, self.framing, self.remaining) = (self.framing[start...], [], self.size)
        }
        let content = bytes.prefix(Int(clamping: self.remaining ?? 0))
        self.remaining? -= UInt64(content.count)
        self.framing += bytes[content.endIndex...]
        guard self.framing.count <= Self.framingBytesMax else { throw self.wrongSize }
        return content
    }

    /// Call it at the end of the body. It checks that the file ended where its size said.
    package func finish() throws(Invalid) {
        guard self.remaining != nil else { throw Self.noFile }
        guard self.framing.starts(with: [0x0D] + self.form.delimiter) else { throw self.wrongSize }
    }

    private func fileStart() -> Int? {
        var rest = self.framing.prefix(Self.framingBytesMax)
        while let head = self.form.nextHead(in: rest) {
            if head.isFile || head.name == "file" { return head.end }
            rest = rest[head.end...]
        }
        return nil
    }

    private static let noFile = Invalid(detail: "The form has no file in its first \(Self.framingBytesMax) bytes.")

    private var wrongSize: Invalid { Invalid(detail: "The form's file does not have the declared \(self.size) bytes.") }
}
