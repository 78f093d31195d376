import Glibc

/// Converts a text file to UTF-8. It chooses the encoding as the web client's text viewer does, so that search finds
/// what people see.
struct TextDecoder {
    private let japanese = Self.open("CP932")
    private let western = Self.open("CP1252")

    /// Loads the C library's converters, which is impossible once the sandbox is closed. They stay open until the
    /// process ends.
    init() {}

    /// The last character may have been cut.
    func decode(_ bytes: [UInt8]) -> String {
        if bytes.starts(with: [0xFF, 0xFE]) { return Self.utf16(bytes, high: 1) }
        if bytes.starts(with: [0xFE, 0xFF]) { return Self.utf16(bytes, high: 0) }
        let text = String(decoding: bytes, as: UTF8.self)
        // A few damaged bytes do not make UTF-8 another encoding.
        let beyondASCII = text.unicodeScalars.lazy.filter { !$0.isASCII }
        if 2 * beyondASCII.count(where: { $0 == "\u{FFFD}" }) <= beyondASCII.count { return text }
        if let japanese = Self.convert(bytes, self.japanese), Self.isJapanese(japanese) { return japanese }
        return Self.convert(bytes, self.western) ?? String(String.UnicodeScalarView(bytes.map { Unicode.Scalar($0) }))
    }

    /// - Parameter high: which byte of a unit is the more significant one.
    private static func utf16(_ bytes: [UInt8], high: Int) -> String {
        let units = stride(from: 2, to: bytes.count - 1, by: 2).map {
            UInt16(bytes[$0 + high]) << 8 | UInt16(bytes[$0 + 1 - high])
        }
        return String(decoding: units, as: UTF16.self)
    }

    /// Undamaged, with kana or two adjacent kanji.
    private static func isJapanese(_ text: String) -> Bool {
        let scalars = text.unicodeScalars
        let kanji: ClosedRange<Unicode.Scalar> = "\u{4E00}"..."\u{9FFF}"
        guard !scalars.contains("\u{FFFD}") else { return false }
        return scalars.contains { ("\u{3040}"..."\u{30FF}").contains($0) }
            || zip(scalars, scalars.dropFirst()).contains { kanji.contains($0) && kanji.contains($1) }
    }

    private static func open(_ encoding: String) -> iconv_t? {
        iconv_open("UTF-8", encoding).flatMap { Int(bitPattern: $0) == -1 ? nil : $0 }
    }

    /// An invalid byte becomes U+FFFD.
    private static func convert(_ bytes: [UInt8], _ converter: iconv_t?) -> String? {
        guard let converter else { return nil }
        var input = bytes.map(CChar.init(truncatingIfNeeded:))
        // No byte of these encodings becomes more than three.
        return String(unsafeUninitializedCapacity: 3 * bytes.count) { output in
            var written = 0
            input.withUnsafeMutableBufferPointer { input in
                var (source, unread) = (input.baseAddress, input.count)
                while unread > 0 {
                    var target = UnsafeMutableRawPointer(output.baseAddress)?.advanced(by: written)
                        .assumingMemoryBound(to: CChar.self)
                    var room = output.count - written
                    let isInvalid = iconv(converter, &source, &unread, &target, &room) == -1 && errno == EILSEQ
                    written = output.count - room
                    guard isInvalid, unread > 0, room >= 3 else { return }
                    written = output[written...].initialize(fromContentsOf: [0xEF, 0xBF, 0xBD])
                    (source, unread) = (source?.successor(), unread - 1)
                }
            }
            return written
        }
    }
}
