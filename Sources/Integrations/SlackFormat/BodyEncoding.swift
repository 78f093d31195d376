import ClusterModel

/// Converts the bytes that scripts send to UTF-8.
enum BodyEncoding {
    /// The names under which Windows and Java declare what they send as Windows-1252, and names of UTF-8.
    private static let knownCharsets: Set<String> = [
        "utf-8", "utf8", "us-ascii", "ascii", "iso-8859-1", "iso8859-1", "latin1", "latin-1", "windows-1252", "cp1252",
    ]

    /// Windows-1252 from 0x80 to 0x9F. The other bytes are their own code points.
    private static let windowsBlock = Array(
        "€\u{FFFD}‚ƒ„…†‡ˆ‰Š‹Œ\u{FFFD}Ž\u{FFFD}\u{FFFD}‘’“”•–—˜™š›œ\u{FFFD}žŸ".unicodeScalars)

    /// Converts UTF-16, and removes a byte order mark. Without the mark, the zero byte of the first character shows UTF-16.
    static func narrowed(_ body: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        if body.starts(with: [0xEF, 0xBB, 0xBF]) { return body.dropFirst(3) }
        guard body.count >= 2 else { return body }
        let (first, second) = (body[body.startIndex], body[body.startIndex + 1])
        let hasMark = (first, second) == (0xFF, 0xFE) || (first, second) == (0xFE, 0xFF)
        guard hasMark || (first == 0) != (second == 0) else { return body }
        let (high, low) = first == 0xFF || second == 0 ? (1, 0) : (0, 1)
        let units = stride(from: body.startIndex + (hasMark ? 2 : 0), to: body.endIndex - 1, by: 2).map {
            (place: Int) -> UInt16 in
            UInt16(body[place + high]) << 8 | UInt16(body[place + low])
        }
        return Array(String(decoding: units, as: UTF16.self).utf8)[...]
    }

    /// Valid UTF-8 stays as it is, whatever is declared. Other text is read as Windows-1252, which includes Latin-1.
    static func utf8(_ bytes: ArraySlice<UInt8>, charset: String?) throws(HookRefusal) -> [UInt8] {
        if String(validating: bytes, as: UTF8.self) != nil { return Array(bytes) }
        if let charset, !Self.knownCharsets.contains(charset.lowercased()) {
            // The name is repeated in a header.
            let name = String(decoding: charset.utf8.prefix(40).filter { (0x21...0x7E).contains($0) }, as: UTF8.self)
            throw .invalidPayload("The charset '\(name)' is not supported. Send UTF-8.")
        }
        // A script may cut UTF-8 within a character, or paste a Latin-1 line into it.
        let scalars = String(decoding: bytes, as: UTF8.self).unicodeScalars
        let isMostlyUTF8 = 2 * scalars.count { $0 == "\u{FFFD}" } <= scalars.count { !$0.isASCII }
        var text = String.UnicodeScalarView()
        var parser = UTF8.ForwardParser()
        var rest = bytes.makeIterator()
        var place = bytes.startIndex
        while true {
            switch parser.parseScalar(from: &rest) {
            case .emptyInput: return Array(String(text).utf8)
            case .valid(let units):
                if isMostlyUTF8 {
                    text.append(UTF8.decode(units))
                } else {
                    text.append(contentsOf: units.map(Self.windows1252))
                }
                place += units.count
            case .error(let length):
                if isMostlyUTF8, length > 1 {
                    text.append("\u{FFFD}")
                } else {
                    text.append(contentsOf: bytes[place..<(place + length)].map(Self.windows1252))
                }
                place += length
            }
        }
    }

    private static func windows1252(_ byte: UInt8) -> Unicode.Scalar {
        (0x80...0x9F).contains(byte) ? Self.windowsBlock[Int(byte - 0x80)] : Unicode.Scalar(byte)
    }

    /// Decodes a form's value. A percent sign that starts no escape is kept.
    static func percentDecoded(_ value: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(value.count)
        var place = value.startIndex
        while place < value.endIndex {
            let byte = value[place]
            if byte == UInt8(ascii: "%"), place + 2 < value.endIndex,
                let high = Hexadecimal.value(of: value[place + 1]),
                let low = Hexadecimal.value(of: value[place + 2])
            {
                bytes.append(high << 4 | low)
                place += 3
            } else {
                bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
                place += 1
            }
        }
        return bytes[...]
    }
}
