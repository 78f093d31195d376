import Glibc
import WebText

/// Finds the encoding of a text that does not name it.
///
/// uchardet needs a few sentences, and a table from a spreadsheet may have three words. So each reading is scored by the
/// letters of the languages that use its encoding, and uchardet's choice counts as further evidence.
struct EncodingDetector {
    private static let sampleBytesMax = 4_096
    private static let wordBytesMax = 256
    /// What uchardet's choice is worth.
    private static let libraryBits = 4.0

    var library = Uchardet()

    /// - Parameter declared: what the text says of itself, which is often wrong about UTF-8.
    func encoding(of bytes: [UInt8], declared: PageEncoding? = nil) -> PageEncoding {
        if let marked = PageEncoding(byteOrderMarkOf: bytes) { return marked }
        guard bytes.contains(where: { $0 >= 0x80 }) else {
            return bytes.firstRange(of: "\u{1B}$B".utf8) == nil
                ? .utf8 : PageEncoding(label: "iso-2022-jp".utf8) ?? .utf8
        }
        let (valid, damaged) = Self.countUTF8(bytes)
        if valid > 0, damaged == 0 { return .utf8 }
        if let declared, declared != .utf8, !declared.isUTF16 { return declared }
        // A few damaged bytes do not make UTF-8 another encoding.
        if valid >= 8 * damaged { return .utf8 }
        return self.likeliest(Self.sample(of: bytes), mayBeUTF8: valid >= damaged)
    }

    private func likeliest(_ sample: [UInt8], mayBeUTF8: Bool) -> PageEncoding {
        let chosen = self.library?.encoding(of: sample)
        var readings: [PageEncoding: [Language.Sign]] = [:]
        var best = (encoding: PageEncoding.western, bits: Double.infinity)
        for language in Language.all {
            for (encoding, prior) in language.encodings + (mayBeUTF8 ? [(.utf8, -12)] : []) {
                guard let text = readings[encoding] ?? Self.signs(sample, encoding) else { continue }
                readings[encoding] = text
                let bits = prior + language.bits(of: text) - (encoding == chosen ? Self.libraryBits : 0)
                if bits < best.bits { best = (encoding, bits) }
            }
        }
        return best.encoding
    }

    private static func signs(_ bytes: [UInt8], _ encoding: PageEncoding) -> [Language.Sign]? {
        encoding.decode(bytes).map { String(decoding: $0, as: UTF8.self).unicodeScalars.map(Language.Sign.init) }
    }

    private static func countUTF8(_ bytes: [UInt8]) -> (valid: Int, damaged: Int) {
        var (valid, damaged) = (0, 0)
        var (decoder, input) = (UTF8(), bytes.makeIterator())
        while true {
            switch decoder.decode(&input) {
            case .scalarValue(let scalar): valid += scalar.isASCII ? 0 : 1
            case .error: damaged += 1
            case .emptyInput: return (valid, damaged)
            }
        }
    }

    /// The first words with bytes beyond ASCII, each once. No encoding has a byte below "0" inside a character.
    private static func sample(of bytes: [UInt8]) -> [UInt8] {
        var sample: [UInt8] = []
        var seen: Set<ArraySlice<UInt8>> = []
        var rest = bytes[...]
        while sample.count < Self.sampleBytesMax, let found = rest.firstIndex(where: { $0 >= 0x80 }) {
            let isBreak = { (byte: UInt8) in byte < 0x30 || (0x3A...0x3F).contains(byte) }
            let before = rest[..<found].suffix(16)
            let start = before.lastIndex(where: isBreak).map { $0 + 1 } ?? before.startIndex
            let end = rest[found...].firstIndex(where: isBreak) ?? rest.endIndex
            let word = rest[start..<end].prefix(Self.wordBytesMax)
            if seen.insert(word).inserted { sample += word + [0x20] }
            rest = rest[end...]
        }
        return sample
    }
}
