/// Writes Markdown around text that must stay text: nothing that it holds becomes emphasis, a link's text or a reference.
///
/// Addresses and emoji in it are shown as such, as everywhere. A backslash is added only where a mark would
/// mean something. Whom a text names is not decided here: names are mentions only where a message lists them.
package enum MarkdownWriting {
    /// - Parameter keepsCode: whether pairs of backticks stay code, as in titles of GitHub.
    package static func plain(_ text: String, keepsCode: Bool = false) -> String {
        let bytes = Array(text.utf8)
        var written: [UInt8] = []
        written.reserveCapacity(bytes.count + 8)
        var place = 0
        var word = (end: 0, isVerbatim: true)
        while place < bytes.count {
            if place >= word.end { word = Self.word(bytes, from: place) }
            if bytes[place] == BackslashRun.backslash, !word.isVerbatim {
                written += [BackslashRun.backslash, BackslashRun.backslash]
                place += 1
                continue
            }
            let end = Self.verbatimEnd(bytes, from: place, keepsCode)
            if end > place {
                written += bytes[place..<end]
                place = end
                continue
            }
            if Self.means(bytes, at: place) || Self.isFalseDrive(bytes, at: place) {
                written.append(UInt8(ascii: "\\"))
            }
            written.append(bytes[place])
            place += 1
        }
        return String(decoding: written, as: UTF8.self)
    }

    /// `text` is Markdown already, in one line.
    package static func bold(_ text: String) -> String {
        let text = Self.trimmed(text)
        return text.isEmpty ? "" : "**\(Self.closed(text))**"
    }

    /// A link with a plain text; the text alone where the address can not be one of ours.
    package static func link(_ text: String, to address: String?, keepsCode: Bool = false) -> String {
        let text = Self.trimmed(text)
        guard !text.isEmpty else { return "" }
        return Self.link(markdown: Self.plain(text, keepsCode: keepsCode), to: address)
    }

    /// `text` is Markdown already, in one line.
    package static func link(markdown text: String, to address: String?) -> String {
        guard !text.isEmpty, let address = address.flatMap(Self.address) else { return text }
        return "[\(Self.closed(Self.balanced(text)))](\(address))"
    }

    /// An address as it may stand between parentheses or angles; nil for one that leads nowhere.
    package static func address(_ text: String) -> String? {
        let bytes = Array(text.utf8)
        guard bytes.count <= MarkdownAddress.bytesMax, let scheme = MarkdownAddress.scheme(bytes, at: 0) else {
            return nil
        }
        var written = Array(bytes[..<scheme])
        var isHost = true
        for byte in bytes[scheme...] {
            if byte == UInt8(ascii: "/") || byte == UInt8(ascii: "?") || byte == UInt8(ascii: "#") { isHost = false }
            if Self.staysInAddress(byte) || isHost && byte >= 0x80 {
                written.append(byte)
            } else {
                written += "%".utf8
                written += [byte >> 4, byte & 15].map { $0 < 10 ? 0x30 + $0 : 0x37 + $0 }
            }
        }
        guard MarkdownAddress.end(written, from: scheme, in: .parentheses) == written.count else { return nil }
        return MarkdownAddress.url(written, written.indices)
    }

    // MARK: Parts

    /// Whether the reader sees all backslashes of a word as it is, as with most paths. Otherwise they are doubled.
    private static func word(_ bytes: [UInt8], from start: Int) -> (end: Int, isVerbatim: Bool) {
        let word = bytes[start...].prefix { $0 > 0x20 }
        guard let first = word.firstIndex(of: BackslashRun.backslash) else { return (word.endIndex, true) }
        let run = BackslashRun(bytes, from: first)
        let hasMarks = word.indices.contains { index in
            Self.means(bytes, at: index) && (index == start || bytes[index - 1] != BackslashRun.backslash)
        }
        // A mark may follow the text, and a doubled backslash disables none.
        let isOpen = word.endIndex == bytes.count && word.last == BackslashRun.backslash
        let hasBareMark = word.indices.dropFirst(2).contains { index in
            bytes[index - 2] == BackslashRun.backslash && Self.means(bytes, at: index)
        }
        return (word.endIndex, !hasMarks && !isOpen && !hasBareMark && (run.isLiteral || !run.hasEscapes))
    }

    /// What is copied with all that it holds: addresses, code, and marks that have their backslash.
    private static func verbatimEnd(_ bytes: [UInt8], from place: Int, _ keepsCode: Bool) -> Int {
        switch bytes[place] {
        case UInt8(ascii: "\\"):
            return place + 1 < bytes.count && MarkdownText.isPunctuation(bytes[place + 1]) ? place + 2 : place
        case UInt8(ascii: "`"): return keepsCode ? Self.codeEnd(bytes, from: place) : place
        case UInt8(ascii: "h"), UInt8(ascii: "H"), UInt8(ascii: "m"), UInt8(ascii: "M"), UInt8(ascii: "w"),
            UInt8(ascii: "W"):
            // Behind a mark of names it may be part of one.
            guard place == 0 || !MentionText.isNameByte(bytes[place - 1]) else { return place }
            let scheme = MarkdownAddress.scheme(bytes, at: place)
            guard scheme != nil || MarkdownAddress.isWeb(bytes, at: place) else { return place }
            let end = MarkdownAddress.end(bytes, from: place + (scheme ?? 0), in: .text)
            return MarkdownAddress.trimmed(bytes, place..<end).upperBound
        default: return place
        }
    }

    /// Behind the backtick that ends the code of one line; `start` where there is none.
    private static func codeEnd(_ bytes: [UInt8], from start: Int) -> Int {
        let tick = UInt8(ascii: "`")
        guard start + 1 < bytes.count, bytes[start + 1] != tick, start == 0 || bytes[start - 1] != tick else {
            return start
        }
        var end = start + 1
        while end < bytes.count, bytes[end] != tick, bytes[end] != UInt8(ascii: "\n") { end += 1 }
        guard end < bytes.count, bytes[end] == tick, end + 1 == bytes.count || bytes[end + 1] != tick else {
            return start
        }
        return end + 1
    }

    /// Whether the byte may be a mark where it stands; at the text's edge anything may follow.
    private static func means(_ bytes: [UInt8], at place: Int) -> Bool {
        let next = place + 1 < bytes.count ? bytes[place + 1] : 0
        switch bytes[place] {
        case UInt8(ascii: "`"): return true
        case UInt8(ascii: "*"), UInt8(ascii: "_"), UInt8(ascii: "~"):
            guard place > 0, next != 0 else { return true }
            let before = MarkdownText.neighbour(of: bytes, before: place)
            let after = MarkdownText.neighbour(of: bytes, after: place + 1)
            if before == .space, after == .space { return false }
            guard bytes[place] == UInt8(ascii: "*") else { return before != .word || after != .word }
            return !MarkdownText.isDigit(bytes[place - 1]) || !MarkdownText.isDigit(next)
        case UInt8(ascii: "<"): return next == UInt8(ascii: "#") || MarkdownAddress.scheme(bytes, at: place + 1) != nil
        case UInt8(ascii: "]"): return next == UInt8(ascii: "(")
        default: return false
        }
    }

    /// The colon of `x:*y`. Escaped as `x:\*y`, the word would be read as a Windows path, which shows its backslashes.
    private static func isFalseDrive(_ bytes: [UInt8], at place: Int) -> Bool {
        bytes[place] == UInt8(ascii: ":") && place > 0 && place + 1 < bytes.count
            && MarkdownText.isLetter(bytes[place - 1])
            && (place == 1 || !MarkdownText.isLetterOrDigit(bytes[place - 2]))
            && Self.means(bytes, at: place + 1)
    }

    private static func staysInAddress(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "("), UInt8(ascii: ")"), UInt8(ascii: "["), UInt8(ascii: "]"), UInt8(ascii: "{"),
            UInt8(ascii: "}"), UInt8(ascii: "|"), UInt8(ascii: "^"):
            false
        default: MarkdownText.isAddressByte(byte)
        }
    }

    private static func trimmed(_ text: String) -> String {
        var rest = text[...]
        while rest.first?.isWhitespace == true { rest.removeFirst() }
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return String(rest)
    }

    /// A backslash at the end must not take the mark that follows.
    private static func closed(_ text: String) -> String {
        var count = 0
        for byte in text.utf8.reversed() {
            guard byte == UInt8(ascii: "\\") else { break }
            count += 1
        }
        return count % 2 == 0 ? text : text + "\\"
    }

    /// Brackets stay as they are where each has its counterpart.
    private static func balanced(_ text: String) -> String {
        var depth = 0
        for byte in text.utf8 where depth >= 0 {
            if byte == UInt8(ascii: "[") { depth += 1 } else if byte == UInt8(ascii: "]") { depth -= 1 }
        }
        guard depth != 0 else { return text }
        var written: [UInt8] = []
        var isEscaped = false
        for byte in text.utf8 {
            if !isEscaped, byte == UInt8(ascii: "[") || byte == UInt8(ascii: "]") { written.append(UInt8(ascii: "\\")) }
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
            written.append(byte)
        }
        return String(decoding: written, as: UTF8.self)
    }
}
