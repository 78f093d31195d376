import ChatModel

/// Turns whatever an extractor wrote into one line of valid text.
enum SearchableText {
    /// Words with one space between them, at most `limit` bytes.
    static func of(_ output: [UInt8], limit: Int = FileText.bytesMax) -> String {
        var bytes: [UInt8] = []
        var needsSpace = false
        var isInEscape = false
        var previous: Unicode.Scalar = " "
        for scalar in String(decoding: output, as: UTF8.self).unicodeScalars {
            defer { previous = scalar }
            // The colour codes in a terminal's log would stick to the next word.
            if previous == "\u{1B}", scalar == "[" {
                isInEscape = true
                continue
            }
            if isInEscape {
                isInEscape = (0x20...0x3F).contains(scalar.value)
                if scalar.isASCII, scalar.value >= 0x20 { continue }
            }
            // pdftotext joins a word that is hyphenated at the end of a line, but not if the hyphen is U+2010 or soft.
            if scalar == "\n", previous == "\u{2010}" || previous == "\u{AD}" {
                if previous == "\u{2010}" { bytes.removeLast(UTF8.width(previous)) }
                continue
            }
            switch scalar {
            // Soft hyphens and byte order marks are invisible, also inside a word.
            case "\u{1B}", "\u{AD}", "\u{FEFF}": continue
            case "\0"..." ", "\u{7F}"..."\u{A0}", "\u{2028}", "\u{2029}", "\u{FFFD}": needsSpace = !bytes.isEmpty
            default:
                guard bytes.count + (needsSpace ? 1 : 0) + UTF8.width(scalar) <= limit else {
                    return String(decoding: needsSpace ? bytes[...] : Self.withoutCutWord(bytes), as: UTF8.self)
                }
                if needsSpace { bytes.append(UInt8(ascii: " ")) }
                needsSpace = false
                UTF8.encode(scalar) { bytes.append($0) }
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Half a word would be found as a word. Scripts without spaces keep their end.
    private static func withoutCutWord(_ bytes: [UInt8]) -> ArraySlice<UInt8> {
        bytes[..<(bytes.suffix(64).lastIndex(of: UInt8(ascii: " ")) ?? bytes.count)]
    }
}
