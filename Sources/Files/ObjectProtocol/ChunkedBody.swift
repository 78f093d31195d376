import Crypto

/// Takes an `aws-chunked` body apart.
///
/// ```
/// size in hexadecimal[;chunk-signature=…]\r\n  bytes  \r\n     any number of these; the last one has size 0 and no bytes
/// name:value\r\n                                               fields behind the bytes, where the request announced them
/// \r\n
/// ```
package struct ChunkedBody {
    private enum State {
        case size
        case bytes(left: Int, signature: String?)
        /// The line end behind a chunk's bytes.
        case end
        case trailer
        case complete
    }

    /// Lower-case names.
    package private(set) var trailer: [String: String] = [:]
    private var trailerLines = ""
    private var state = State.size
    private var line: [UInt8] = []
    /// nil where chunks are not signed.
    private var signing: ChunkSigning?
    private var hash = SHA256()

    private static let lineBytesMax = 1_024
    private static let trailerFieldsMax = 16

    /// - Parameter signing: nil for a body whose chunks are not signed.
    package init(signing: ChunkSigning?) { self.signing = signing }

    /// Whether all of the body has come.
    package var isComplete: Bool { if case .complete = self.state { true } else { false } }

    /// Appends the bytes that `input` carries to `output`.
    package mutating func decode(_ input: [UInt8], into output: inout [UInt8]) throws(ObjectError) {
        var place = 0
        while place < input.count {
            switch self.state {
            case .bytes(let left, let signature):
                let end = min(place + left, input.count)
                output += input[place..<end]
                if self.signing != nil { self.hash.update(data: input[place..<end]) }
                let rest = left - (end - place)
                place = end
                if rest > 0 {
                    self.state = .bytes(left: rest, signature: signature)
                } else {
                    try self.checkChunk(signature)
                    self.state = .end
                }
            case .size, .end, .trailer:
                let byte = input[place]
                place += 1
                if byte == UInt8(ascii: "\n") {
                    try self.finishLine()
                } else {
                    guard self.line.count < Self.lineBytesMax else { throw Self.malformed }
                    self.line.append(byte)
                }
            case .complete:
                throw Self.malformed
            }
        }
    }

    private static let malformed = ObjectError(.incompleteBody, "The body is not aws-chunked.")

    private mutating func finishLine() throws(ObjectError) {
        guard self.line.popLast() == UInt8(ascii: "\r") else { throw Self.malformed }
        let line = String(decoding: self.line, as: UTF8.self)
        self.line.removeAll(keepingCapacity: true)
        switch self.state {
        case .size: try self.beginChunk(line)
        case .end:
            guard line.isEmpty else { throw Self.malformed }
            self.state = .size
        case .trailer: try self.readTrailer(line)
        case .bytes, .complete: throw Self.malformed
        }
    }

    private mutating func beginChunk(_ line: String) throws(ObjectError) {
        let parts = line.split(separator: ";", omittingEmptySubsequences: false)
        guard parts[0].utf8.count <= 8, let size = Int(parts[0], radix: 16), size >= 0 else { throw Self.malformed }
        let name = "chunk-signature="
        let signature = parts.dropFirst().first { $0.hasPrefix(name) }.map { String($0.dropFirst(name.utf8.count)) }
        guard size == 0 else {
            self.state = .bytes(left: size, signature: signature)
            return
        }
        try self.checkChunk(signature)
        self.state = .trailer
    }

    private mutating func checkChunk(_ signature: String?) throws(ObjectError) {
        guard var signing else { return }
        let expected = signing.next(chunkHash: self.hash.finalize())
        guard let signature, RequestSignature.areEqual(expected, signature) else {
            throw ObjectError(.signatureMismatch, "The signature of a chunk does not match.")
        }
        self.signing = signing
        self.hash = SHA256()
    }

    /// A trailer's own signature, if any, is its last field; nothing of the trailer counts without it.
    private mutating func readTrailer(_ line: String) throws(ObjectError) {
        guard !line.isEmpty else {
            guard self.signing == nil || self.trailer.isEmpty else {
                throw ObjectError(.signatureMismatch, "The trailer is not signed.")
            }
            self.state = .complete
            return
        }
        let parts = line.split(separator: ":", maxSplits: 1)
        guard parts.count == 2, self.trailer.count < Self.trailerFieldsMax else { throw Self.malformed }
        let name = parts[0].lowercased()
        let value = String(parts[1].drop { $0 == " " })
        guard name == "x-amz-trailer-signature" else {
            self.trailer[name] = value
            self.trailerLines += "\(name):\(value)\n"
            return
        }
        if var signing {
            guard RequestSignature.areEqual(signing.last(trailer: self.trailerLines), value) else {
                throw ObjectError(.signatureMismatch, "The signature of the trailer does not match.")
            }
            self.signing = nil
        }
    }
}
